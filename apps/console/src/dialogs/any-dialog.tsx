import { lazy } from 'react';
import { DatabaseDialog, OperationDialog } from './database.tsx';
import { DeleteDatabaseDialog } from './database-delete.tsx';
import { RestoreDialog } from './database-restore.tsx';
import { DeadLetterDialog, DeadLettersDialog } from './dead-letters.tsx';
import { CompareDialog, DeploymentDialog } from './deployment.tsx';
import type { Dialog } from './dialog.ts';
import { LockDialog } from './lock.tsx';

const CreateDatabaseDialog = lazy(() => import('./database-create.tsx'));

export default function AnyDialog({ dialog }: { readonly dialog: Dialog }) {
  switch (dialog.kind) {
    case 'deployment':
      return <DeploymentDialog {...dialog} />;
    case 'create-deployment':
    case 'edit-deployment':
    case 'run':
      return null;
    case 'compare':
      return <CompareDialog {...dialog} />;
    case 'database':
      return <DatabaseDialog {...dialog} />;
    case 'create-database':
      return <CreateDatabaseDialog />;
    case 'restore-database':
      return <RestoreDialog {...dialog} />;
    case 'delete-database':
      return <DeleteDatabaseDialog {...dialog} />;
    case 'operation':
      return <OperationDialog {...dialog} />;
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
