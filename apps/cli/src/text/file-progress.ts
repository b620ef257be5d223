/** Describes an accepted file: the progress of its documents, and the version of each. */
import type { Schemas } from '@windlass/api-client';
import { formatIdentifier } from '@windlass/team-model';

export type AppliedFile = Schemas['AppliedFile'];
export type FileDocument = AppliedFile['documents'][number];

export type FileDeployment = FileDocument & {
  readonly result: Schemas['DeploymentRequest'];
  readonly versions: NonNullable<FileDocument['versions']>;
};

export type FileDatabase = FileDocument & { readonly result: Schemas['DatabaseWithOperations'] };

export function isDeployment(document: FileDocument): document is FileDeployment {
  return document.kind === 'deployment';
}

export function isDatabase(document: FileDocument): document is FileDatabase {
  return document.kind === 'database';
}

export function formatName({ kind, name }: Pick<FileDocument, 'kind' | 'name'>): string {
  return `${kind} ${formatIdentifier(name)}`;
}

export function describeProgress(document: FileDocument): string {
  const { state, message } = document;
  if (state === 'done') return `${formatName(document)}: done`;
  const prefix = state === 'unhealthy' ? 'Unchanged, and waiting for it to recover. ' : '';
  return `${formatName(document)}: ${state === 'failed' ? 'Failed. ' : prefix}${message}`;
}

/** @param isCurrent false if the API no longer responds */
export function listVersions({ documents }: AppliedFile, isCurrent: boolean): string[] {
  const heading = isCurrent
    ? 'The state of the file:'
    : 'The state of the file, when it was last seen:';
  const lines = documents.map((each) => {
    const state = isDeployment(each) ? describeVersion(each) : each.message;
    return `  ${formatName(each)}: ${state}`;
  });
  return [heading, ...lines];
}

function describeVersion({ state, message, changed, versions, result }: FileDeployment): string {
  const { revision, appliedRevision, appliedImage } = versions;
  const applied = `revision ${appliedRevision} (${appliedImage})`;
  if (appliedRevision !== null && appliedRevision > revision) {
    const isRollback = result.revision === appliedRevision && result.operation === 'ROLLBACK';
    return `on ${applied}, from a later ${isRollback ? 'rollback' : 'change'}`;
  }
  if (appliedRevision === revision) {
    const health = state === 'done' ? 'ready' : `not ready: ${message}`;
    const later =
      result.revision > revision && result.status === 'CREATED'
        ? `; revision ${result.revision} follows`
        : '';
    return `on the file's ${applied}${changed ? '' : ', unchanged'}, ${health}${later}`;
  }
  const before = appliedRevision === null ? 'not created' : `still on ${applied}`;
  const fate = state === 'failed' ? 'was not applied' : `continues in the background: ${message}`;
  return `${before}; the file's revision ${revision} ${fate}`;
}
