/** A deployment can fail because one that it calls has changed, while its own pods stay ready. */
import { type Diagnosis, formatSince } from '@windlass/diagnosis';
import { shortenUserName, shortName } from '@windlass/team-model';
import { listCalls } from '../spec/calls.ts';
import { describeRevision } from '../spec/index.ts';
import type { DeploymentDetails, NeighborRevision } from './types.ts';

/** An older change is an unlikely cause of what the user sees now. */
export const calledChangeMsMax = 3_600_000;
const calledChangesMax = 3;

/** The Services of its namespace that the deployment calls. */
export function listCalledServices({ request, revisions }: DeploymentDetails): string[] {
  const { spec } = revisions.find(({ status }) => status === 'SUCCESS') ?? {};
  const names = spec ? listCalls(spec, request.namespace).map(({ service }) => service) : [];
  return [...new Set(names)].filter((name) => name !== shortName(request.identifier));
}

/** Names the last change of each deployment that it calls. */
export function mentionCalledChanges(
  diagnosis: Diagnosis,
  details: DeploymentDetails,
  nowMs: number,
): Diagnosis {
  const applied = (details.neighborRevisions ?? []).filter(({ status }) => status === 'SUCCESS');
  if (applied.length === 0) return diagnosis;
  const causes = listCalledServices(details)
    .flatMap((name) => applied.find(({ identifier }) => shortName(identifier) === name) ?? [])
    .toSorted((left, right) => right.createdAt.getTime() - left.createdAt.getTime())
    .slice(0, calledChangesMax)
    .map((each) => describeChange(each, nowMs));
  return { ...diagnosis, causes: [...diagnosis.causes, ...causes] };
}

function describeChange(revision: NeighborRevision, nowMs: number): string {
  const { identifier, operation, previousSpec, spec, restartCause, createdBy } = revision;
  const change = describeRevision(operation, previousSpec, spec, restartCause);
  const age = formatSince(revision.createdAt, nowMs);
  return `It calls ${shortName(identifier)}, which ${shortenUserName(createdBy)} changed ${age} ago (revision ${revision.revision}: ${change})`;
}
