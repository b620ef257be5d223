/**
 * Gets the last writes into the archive before it ends, with a deletion or a major update. PostgreSQL
 * uploads its incomplete WAL file when it shuts down, so the Cluster is hibernated first. An
 * annotation has the time, so that any worker can continue, and end the wait.
 */
import type { PatchOperation } from '../../cluster/writes.ts';
import { type ClusterObject, DatabaseHealth } from '../../spec/types.ts';
import type { ChangeInput, LastWrites } from '../driver.ts';
import { field } from '../fields.ts';
import { readArchiving } from './archive.ts';
import { findArchive } from './backups.ts';
import { healthyPhase, hibernationName, readCluster } from './resource.ts';

const sinceName = 'windlass.dev/archiving-since';
/** A shutdown takes seconds. But a bucket that hangs must not keep a database from being deleted. */
const waitMsMax = 120_000;

export function readLastWrites(
  { spec, now }: Pick<ChangeInput, 'spec' | 'now'>,
  resource: ClusterObject,
): LastWrites {
  if (findArchive(resource) === null) return { state: 'complete' };
  const { annotations = {} } = resource.metadata;
  const doUploadsWork = readArchiving(resource).failsSince === null;
  if (readCluster(resource).health === DatabaseHealth.Halted)
    return { state: doUploadsWork ? 'complete' : 'incomplete' };
  const sinceMs = annotations[hibernationName] === 'on' && Date.parse(annotations[sinceName] ?? '');
  if (sinceMs) return { state: now.getTime() - sinceMs < waitMsMax ? 'uploading' : 'incomplete' };
  // The operator only hibernates a healthy Cluster.
  const isHealthy = field(resource.status, 'phase') === healthyPhase;
  if (!doUploadsWork || !isHealthy || spec.halted) return { state: 'incomplete' };
  const value = { ...annotations, [hibernationName]: 'on', [sinceName]: now.toISOString() };
  return { state: 'due', operations: [{ op: 'add', path: '/metadata/annotations', value }] };
}

export function wasStoppedForUpload({ metadata }: ClusterObject): boolean {
  return metadata.annotations?.[sinceName] !== undefined;
}

/** Starts a Cluster again that was stopped for the upload. */
export const resumption: readonly PatchOperation[] = [
  { op: 'add', path: toAnnotationPath(hibernationName), value: 'off' },
  { op: 'remove', path: toAnnotationPath(sinceName) },
];

function toAnnotationPath(name: string): string {
  return `/metadata/annotations/${name.replace('/', '~1')}`;
}
