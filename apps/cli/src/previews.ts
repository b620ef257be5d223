/** Finds a preview by its name. Read next: `withPreview` in session.ts, and commands/previews/preview.ts. */
import { type ApiClient, bodyOf, type Schemas } from '@windlass/api-client';
import { formatNames, required } from '@windlass/base';
import { Failure } from './failure.ts';

/** The part of a session that is needed here. */
type Connected = { readonly api: ApiClient };

export type Preview = Schemas['Preview'];

/** An open preview, as a session knows it. */
export type SelectedPreview = {
  /** The value of --preview in suggested commands: NAME or POOL/NAME. */
  readonly reference: string;
  readonly id: string;
  readonly namespace: string;
  readonly host: string;
};

export type PreviewName = { readonly pool: string | undefined; readonly name: string };

const namePattern = /^(?:([a-z\d-]+)\/)?([a-z\d](?:[a-z\d-]{0,38}[a-z\d])?)$/;

/** @param text NAME, or POOL/NAME as `-o name` prints it */
export function parsePreviewName(text: string): PreviewName {
  const [, pool, name] = namePattern.exec(text) ?? [];
  if (name !== undefined) return { pool, name };
  const rule = 'Use at most 40 lowercase letters, digits and inner hyphens, such as pr-481.';
  throw new Failure('usage', `"${text}" is not a valid name for a preview. ${rule}`);
}

/** All namespaces of the user's pools, including the free ones. */
export async function listPreviews({ api }: Connected): Promise<readonly Preview[]> {
  return (await bodyOf(api.GET('/api/v1/previews'))).items;
}

/** @throws Failure unless exactly one preview has this name */
export async function findPreview(session: Connected, text: string): Promise<Preview> {
  const { pool, name } = parsePreviewName(text);
  const all = await listPreviews(session);
  const matches = all.filter((each) => each.name === name && each.pool === (pool ?? each.pool));
  const [match] = matches;
  if (match === undefined)
    throw new Failure('not-found', `No preview named "${text}" was found. It may have expired.`);
  if (matches.length === 1) return match;
  const names = formatNames(matches.map((each) => `${each.pool}/${name}`));
  throw new Failure(
    'usage',
    `The preview "${name}" exists in several pools. Use one of: ${names}.`,
  );
}

/** @throws Failure if the preview isn't open */
export function selectPreview(preview: Preview, reference: string): SelectedPreview {
  const { state, namespace } = preview;
  if (state !== 'open') throw new Failure('conflict', `The preview ${reference} is ${state}.`);
  const id = required(preview.id, 'the ID of an open preview');
  const host = required(preview.host, 'the host of an open preview');
  return { reference, id, namespace, host };
}

export async function isInPool(session: Connected, namespace: string): Promise<boolean> {
  // The namespaces of a pool are numbered, which saves most commands the request.
  if (!/-\d+$/.test(namespace)) return false;
  return (await listPreviews(session)).some((each) => each.namespace === namespace);
}
