import { useSession } from '../session/session.ts';
import { Confirm } from './confirm.tsx';
import type { DialogProps } from './dialog.ts';

/** The ID is the one that the user saw, so a later preview of the same name is never closed. */
export function ClosePreviewDialog({ preview }: DialogProps<'close-preview'>) {
  const { id, pool, name, namespace } = preview;
  const { connectToPreview } = useSession();
  const close = async () => {
    await connectToPreview(id).DELETE('/api/v1/previews/{pool}/{name}', {
      params: { path: { pool, name } },
    });
    return `Preview ${name} is closing`;
  };
  return (
    <Confirm
      question={`close ${name}?`}
      verb="Close preview"
      command={['preview', 'down', name, '--pool', pool]}
      nameToType={name}
      change={close}
    >
      <div>
        This deletes its deployments, secrets and databases with all their data, and then frees the
        namespace {namespace}. It cannot be undone.
      </div>
    </Confirm>
  );
}
