import { lazy } from 'react';
import { ClosePreviewDialog } from './close-preview.tsx';
import { DatabaseDialog, OperationDialog, ReadOnlyLoginDialog } from './database.tsx';
import { DeleteDatabaseDialog } from './database-delete.tsx';
import { RestoreDialog } from './database-restore.tsx';
import { ScheduleVerifyDialog, VerifyDialog } from './database-verify.tsx';
import { DeadLetterDialog, DeadLettersDialog } from './dead-letters.tsx';
import { CompareDialog, DeploymentDialog } from './deployment.tsx';
import type { Dialog } from './dialog.ts';
import { LockDialog } from './lock.tsx';
import { RunDialog } from './run.tsx';

// These need the YAML parser or the editor of variables.
const CreateDeploymentDialog = lazy(() => import('./create-deployment.tsx'));
const EditDeploymentDialog = lazy(() => import('./edit-deployment.tsx'));
const SecretDialog = lazy(() => import('./secret.tsx'));

const CreateDatabaseDialog = lazy(() => import('./database-create.tsx'));

export default function AnyDialog({ dialog }: { readonly dialog: Dialog }) {
  switch (dialog.kind) {
    case 'deployment':
      return <DeploymentDialog {...dialog} />;
    case 'create-deployment':
      return <CreateDeploymentDialog />;
    case 'edit-deployment':
      return <EditDeploymentDialog {...dialog} />;
    case 'run':
      return <RunDialog {...dialog} />;
    case 'secret':
      return <SecretDialog {...dialog} />;
    case 'compare':
      return <CompareDialog {...dialog} />;
    case 'database':
      return <DatabaseDialog {...dialog} />;
    case 'create-database':
      return <CreateDatabaseDialog />;
    case 'restore-database':
      return <RestoreDialog {...dialog} />;
    case 'read-only-login':
      return <ReadOnlyLoginDialog {...dialog} />;
    case 'verify-database':
      return <VerifyDialog {...dialog} />;
    case 'schedule-verify':
      return <ScheduleVerifyDialog {...dialog} />;
    case 'delete-database':
      return <DeleteDatabaseDialog {...dialog} />;
    case 'operation':
      return <OperationDialog {...dialog} />;
    case 'close-preview':
      return <ClosePreviewDialog {...dialog} />;
    case 'dead-letter':
      return <DeadLetterDialog {...dialog} />;
    case 'dead-letters':
      return <DeadLettersDialog {...dialog} />;
    case 'lock':
      return <LockDialog {...dialog} />;
    default:
      return dialog satisfies never;
  }
}
