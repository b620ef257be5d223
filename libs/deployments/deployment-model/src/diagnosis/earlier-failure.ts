/** Explains a failure that is over, for example because of a rollback. */
import { type Finding, formatSince } from '@windlass/diagnosis';
import { crashLogLimits } from '../health/index.ts';
import type { Revision } from './types.ts';

const mentionedMs = crashLogLimits.keptDays * 86_400_000;

/**
 * The newest revision that has degraded and was replaced. Both lists are empty if there is none.
 *
 * @param revisions newest first
 */
export function explainEarlierFailure(
  liveRevision: number,
  revisions: readonly Revision[],
  nowMs: number,
): Required<Pick<Finding, 'causes' | 'next'>> {
  const found = revisions.find((each) => each.degraded && each.revision < liveRevision);
  if (!found?.degraded || nowMs - Date.parse(found.degraded.at) > mentionedMs)
    return { causes: [], next: [] };
  const { revision } = found;
  const { reason, message, at, hasLog } = found.degraded;
  const age = formatSince(new Date(at), nowMs);
  const label = `View the last log lines of revision ${revision}`;
  return {
    causes: [`Revision ${revision} was degraded ${age} ago (${reason}). ${message}`],
    next: hasLog ? [{ action: 'logs', label, revision }] : [],
  };
}
