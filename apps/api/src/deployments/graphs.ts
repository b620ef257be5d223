/** Finds the pods, limits and markers for the graphs of a deployment. */
import { containerName, type DeploymentSpec, objectName } from '@windlass/deployment-model';
import type { ListedRevision, RequestRecord, RequestStore } from '@windlass/deployment-store';
import type { PageInput } from '@windlass/postgres';
import type { Scope } from '@windlass/team-model';
import { toDeploymentPodPattern } from '../graphs/pod-names.ts';
import type { GraphSubject } from '../graphs/reader.ts';
import type { Marker } from '../graphs/schemas.ts';
import { requireDeployment, requireRequest } from './find.ts';
import { presentChange } from './schemas/deployment.ts';

/** Together, more than `revisionsKept`. A page of very large specs has fewer rows. */
const pageRows = 25;
const pagesMax = 5;
/** Kubernetes rounds the creation time down to a second. */
const timestampPrecisionMs = 1_000;
const statusSuffixes = { OPEN: ' (pending)', FAILURE: ' (failed)', SUCCESS: '' };

/** @throws `not-found`, also outside the scope */
export async function readGraphSubject(
  requests: RequestStore,
  scope: Scope,
  identifier: string,
  fromMs: number,
): Promise<GraphSubject> {
  const deployment = await requireDeployment(requests, scope, identifier);
  const request = await requireRequest(requests, scope, { request: deployment.requestId });
  const names = { identifier, adopted: await requests.getAdopted(identifier) };
  const { revisions, hasOlderChanges } = await readRevisions(requests, scope, request, fromMs);
  const applied = revisions.filter(({ status }) => status === 'SUCCESS');
  const mainContainer = containerName(names);
  const objectCreatedMs = deployment.createdAt.getTime();
  const requestedMs = request.createdAt.getTime();
  return {
    namespace: deployment.namespace,
    podPattern: toDeploymentPodPattern(objectName(names)),
    claimPattern: null,
    mainContainer,
    sidecars: listSidecars(applied[0]?.spec ?? request.spec).map(({ name }) => name),
    createdAtMs: Math.max(objectCreatedMs, requestedMs),
    mayInherit: objectCreatedMs + timestampPrecisionMs < requestedMs,
    getBounds: (metric, container, atMs) => {
      const spec = applied.find((revision) => getTime(revision).getTime() <= atMs)?.spec;
      if (spec === undefined || metric === 'disk') return {};
      const sidecar = listSidecars(spec).find(({ name }) => name === container);
      const resources = container === mainContainer ? spec.resources : sidecar?.resources;
      return { request: resources?.requests?.[metric], limit: resources?.limits?.[metric] };
    },
    markers: revisions.map(toMarker),
    hasOlderChanges,
  };
}

/** The revisions of this request, newest first, back to the one that was in effect at `fromMs`. */
async function readRevisions(
  requests: RequestStore,
  scope: Scope,
  { id, identifier }: RequestRecord,
  fromMs: number,
): Promise<{ revisions: ListedRevision[]; hasOlderChanges: boolean }> {
  const revisions: ListedRevision[] = [];
  let page: PageInput = { limit: pageRows, after: null };
  for (let pages = 0; pages < pagesMax; pages++) {
    const { items, next } = await requests.listRevisions(scope, identifier, page);
    for (const revision of items) {
      if (revision.requestId !== id) return { revisions, hasOlderChanges: false };
      revisions.push(revision);
      const coversStart = revision.status === 'SUCCESS' && getTime(revision).getTime() < fromMs;
      if (coversStart || revision.isPreviousPruned) return { revisions, hasOlderChanges: true };
    }
    if (next === null) return { revisions, hasOlderChanges: false };
    page = { ...page, after: next };
  }
  return { revisions, hasOlderChanges: true };
}

function listSidecars({ containers = [], initContainers = [] }: DeploymentSpec) {
  return [...containers, ...initContainers.filter((each) => each.restartPolicy === 'Always')];
}

/** The pods only change after the release command, which can take minutes. */
function getTime({ createdAt, endedAt }: ListedRevision): Date {
  return endedAt ?? createdAt;
}

function toMarker(revision: ListedRevision): Marker {
  return {
    at: getTime(revision).toISOString(),
    label: `#${revision.revision}`,
    summary: `${presentChange(revision).summary}${statusSuffixes[revision.status]}`,
    createdBy: revision.createdBy,
  };
}
