/** Long-running requests check their preview again, because its namespace goes to the next one. */
import { WindlassError } from '@windlass/errors';
import type { PreviewRecord } from '@windlass/team-store';
import type { Caller } from '../http/caller.ts';

type PreviewState = Pick<PreviewRecord, 'state' | 'createdAt'>;

export type PreviewReader = {
  readonly findPreview: (key: { readonly id: string }) => Promise<PreviewState | null>;
};

/** The value of `X-Preview-ID`. A change without the header can have a `previewId` too. */
export function getSentPreviewId({ previewId, isConfined }: Caller): string | undefined {
  return isConfined ? previewId : undefined;
}

/**
 * False without `X-Preview-ID`, which takes no query. Such a request may be a deletion that frees
 * a closing namespace.
 */
export async function isPreviewClosed(previews: PreviewReader, caller: Caller): Promise<boolean> {
  const id = getSentPreviewId(caller);
  if (id === undefined) return false;
  const preview = await previews.findPreview({ id });
  return preview?.state !== 'open';
}

export function previewClosed(): WindlassError {
  const detail =
    'This preview is not open: it was closed, or has expired. If you still need it, open it again.';
  return new WindlassError('preview-closed', detail);
}
