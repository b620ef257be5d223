import { DatabaseDialog, OperationDialog } from './database.tsx';
import { DeadLetterDialog, DeadLettersDialog } from './dead-letters.tsx';
import { CompareDialog, DeploymentDialog } from './deployment.tsx';
import type { Dialog } from './dialog.ts';
import { LockDialog } from './lock.tsx';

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
