/** Explains a deployment that lacks its part of a file, because a later change has overtaken it. */
import { type Finding, formatSince } from '@windlass/diagnosis';
import { shortenUserName } from '@windlass/team-model';
import { findChangeProblem } from './problems.ts';
import type { DeploymentDetails } from './types.ts';

/** Null unless that is the problem of its changes. */
export function explainUnfinishedFile(details: DeploymentDetails, nowMs: number): Finding | null {
  const { unfinishedFile, revisions } = details;
  if (!unfinishedFile || findChangeProblem(details, nowMs)?.kind !== 'unfinished-file') return null;
  const { source, revision, sinceMs } = unfinishedFile;
  const since = new Date(sinceMs);
  const later = revisions.find((each) => each.revision === revision + 1);
  const cause =
    later === undefined
      ? ''
      : ` (${later.operation.toLowerCase()} by ${shortenUserName(later.createdBy)})`;
  return {
    severity: 'warning',
    state: 'change-failed',
    errorCode: 'superseded',
    since,
    title: source === null ? 'Its file is unfinished' : `The file ${source} is unfinished`,
    summary: `Revision ${revision + 1}${cause} cancelled the file's revision ${revision} ${formatSince(since, nowMs)} ago, so this deployment lacks the file's changes`,
    advice: 'To finish the file, apply it again',
    next: [{ action: 'compare', label: `View revision ${revision}`, revision }],
  };
}
