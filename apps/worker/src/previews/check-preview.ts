/**
 * Takes one namespace of a pool a step further. A check may be killed, paused, or run twice at once.
 * Read next: docs/design-decisions/0102-previews-borrow-namespaces.md, marker.ts, clean-up.ts.
 */
import { required, unreachable } from '@windlass/base';
import { classifyKubeError, KubeError } from '@windlass/kube';
import type { PreviewRecord } from '@windlass/team-store';
import { type CleanupDeps, deleteContents } from './clean-up.ts';
import { type Contents, type ContentsDeps, describeLeftovers, listContents } from './contents.ts';
import {
  createMarker,
  deleteMarker,
  type Marker,
  markerName,
  type Proof,
  readProof,
  revokeMarker,
  updateMarker,
} from './marker.ts';
import { chooseExpiry } from './rules.ts';

export type CheckDeps = CleanupDeps & ContentsDeps;

type Times = {
  /** The worker's clock. */
  readonly nowMs: number;
  /** How long this worker has seen the row in its state, on a monotonic clock. */
  readonly waitedMs: number;
};

/** No request takes this long, so its API has died without reporting its end. */
const requestsWaitMsMax = 300_000;
/** By then, passes are several seconds apart, so that retries don't flood the history. */
const retriesAfterMs = 60_000;

/** @throws KubeError, after it has recorded the error where that helps */
export async function checkPreview(
  deps: CheckDeps,
  row: PreviewRecord,
  times: Times,
): Promise<void> {
  try {
    await advance(deps, row, times);
  } catch (error) {
    if (error instanceof KubeError && !deps.signal.aborted) await recordError(deps, row, error);
    throw error;
  }
}

function advance(deps: CheckDeps, row: PreviewRecord, times: Times): Promise<void> {
  switch (row.state) {
    case 'free':
    case 'occupied':
      return inspectAndRelease(deps, row);
    case 'opening':
      return lend(deps, row);
    case 'open':
      return renewOrExpire(deps, row, times);
    case 'closing':
      return close(deps, row, times);
    default:
      return unreachable(row.state);
  }
}

async function recordError({ previews }: CheckDeps, row: PreviewRecord, error: KubeError) {
  const leftovers = [`Kubernetes error: ${error.message}`];
  const isLent = row.markedExpiry !== null;
  if (!isLent && classifyKubeError(error) === 'permanent') {
    // A pipeline that is waiting for this namespace then gets another one.
    await previews.releasePreview(row, leftovers);
  } else if (row.state === 'closing') {
    await previews.saveLeftovers(row, leftovers);
  }
}

type Inspection = {
  readonly contents: Contents;
  readonly proof: Proof;
  /** Empty if nothing prevents a lending. */
  readonly leftovers: readonly string[];
};

const obstacles: Readonly<Record<Proof['kind'], readonly string[]>> = {
  marked: [],
  unmarked: [],
  'other-marker': [`ConfigMap ${markerName}`],
  'left-pool': ['The namespace has left the pool.'],
};

async function inspect(deps: CheckDeps, row: PreviewRecord): Promise<Inspection> {
  // In the other order, a worker that is paused in between would list the next preview's objects.
  const contents = await listContents(deps, row.namespace);
  const proof = await readProof(deps, row);
  if (proof.kind === 'left-pool') await revokeMarker(deps, row);
  return { contents, proof, leftovers: [...obstacles[proof.kind], ...describeLeftovers(contents)] };
}

async function inspectAndRelease(deps: CheckDeps, row: PreviewRecord): Promise<void> {
  const { leftovers } = await inspect(deps, row);
  await deps.previews.releasePreview(row, leftovers);
}

async function lend(deps: CheckDeps, row: PreviewRecord): Promise<void> {
  const { previews } = deps;
  let found = await inspect(deps, row);
  if (found.proof.kind === 'unmarked' && found.leftovers.length === 0) {
    await createMarker(deps, row, found.contents.sharedUids);
    // Something may have appeared between the lists and the marker.
    found = await inspect(deps, row);
  }
  const { proof, leftovers } = found;
  if (proof.kind === 'marked' && leftovers.length === 0) await confirm(deps, row, proof.marker);
  else await previews.releasePreview(row, leftovers);

  // Only the current row shows the outcome, because another worker may have been faster.
  const current = await previews.findPreview({ namespace: row.namespace });
  if (current?.id !== row.id) await deleteMarker(deps, row);
}

/** Gives the marker and the row the same expiry, and returns it. */
async function confirm(deps: CheckDeps, row: PreviewRecord, marker: Marker): Promise<Date> {
  const inRow = required(row.expiresAt, 'the expiry of a preview');
  const expiresAt = chooseExpiry({ ...row, expiresAt: inRow }, marker.expiresAt);
  if (expiresAt.getTime() !== marker.expiresAt.getTime()) {
    await updateMarker(deps, marker, { expiresAt: expiresAt.toISOString() });
  }
  await deps.previews.confirmPreview(row, expiresAt);
  return expiresAt;
}

async function renewOrExpire(deps: CheckDeps, row: PreviewRecord, { nowMs }: Times): Promise<void> {
  const proof = await readProof(deps, row);
  if (proof.kind !== 'marked') return inspectAndRelease(deps, row);
  const expiresAt = await confirm(deps, row, proof.marker);
  // PostgreSQL's clock must agree, so one clock that jumps ahead closes nothing.
  if (expiresAt.getTime() <= nowMs) await deps.previews.expirePreview(proof.marker.id, expiresAt);
}

async function close(deps: CheckDeps, row: PreviewRecord, { waitedMs }: Times): Promise<void> {
  const { previews } = deps;
  const { contents, proof, leftovers } = await inspect(deps, row);
  // Lists again, because another worker may have finished the cleanup since these lists.
  if (proof.kind !== 'marked') return inspectAndRelease(deps, row);

  // A preview that was closed while it was opening has created nothing.
  const wasOpen = row.markedExpiry !== null;
  if (wasOpen && leftovers.length > 0) {
    await deleteContents(deps, proof.marker, contents, { retries: waitedMs >= retriesAfterMs });
    return previews.saveLeftovers(row, leftovers);
  }
  // The count is older than the lists, so these include all that finished requests have created.
  if (row.requests > 0 && waitedMs < requestsWaitMsMax) {
    return previews.saveLeftovers(row, ['A request is still running.']);
  }
  await deleteMarker(deps, row);
  await previews.releasePreview(row, leftovers);
}
