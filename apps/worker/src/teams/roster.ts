/**
 * Notices a team whose entry has left the platform chart. Its Namespace stays, with the members in
 * its annotations, because it has the team's data. So the chart also lists all its teams'
 * namespaces in a ConfigMap, the roster, which each Namespace names.
 */
import { configMaps, findObject, type KubeClient, KubeError } from '@windlass/kube';
import { type ConfigMap, getChangedAtMs, type KubeObject } from '@windlass/kube-model';

const rosterAnnotation = 'windlass.dev/roster';
/** Helm writes a new team's Namespace a moment before the roster. */
const rosterDelayMs = 60_000;

/**
 * The names of the namespaces that their roster no longer lists. A roster that can't be read removes
 * nobody, because an upgrade creates it, and the permission for it, after the annotations.
 */
export async function findRemovedTeams(
  kube: Pick<KubeClient, 'get'>,
  namespaces: readonly KubeObject[],
  signal: AbortSignal,
): Promise<ReadonlySet<string | undefined>> {
  const groups = Map.groupBy(
    namespaces,
    ({ metadata }) => metadata.annotations?.[rosterAnnotation],
  );
  const removed = new Set<string | undefined>();
  for (const [reference = '', group] of groups) {
    const [, namespace, name] = /^([a-z\d-]+)\/([a-z\d.-]+)$/.exec(reference) ?? [];
    if (namespace === undefined || name === undefined) continue;
    const roster = await findObject(kube, configMaps, { namespace, name, signal }).catch(
      (error: unknown) =>
        error instanceof KubeError && error.status === 403 ? null : Promise.reject(error),
    );
    for (const each of group)
      if (roster !== null && isRemoved(each, roster, Date.now())) removed.add(each.metadata.name);
  }
  return removed;
}

function isRemoved(namespace: KubeObject, roster: ConfigMap, nowMs: number): boolean {
  if (Object.hasOwn(roster.data ?? {}, namespace.metadata.name ?? '')) return false;
  // Other edits, such as a new label, must not bring the members back.
  const managedFields = (namespace.metadata.managedFields ?? []).filter(
    ({ fieldsV1 }) => fieldsV1?.['f:metadata']?.['f:annotations']?.[`f:${rosterAnnotation}`],
  );
  const writtenAtMs = getChangedAtMs({ metadata: { managedFields } }, 0);
  const mayBeListedSoon =
    writtenAtMs > getChangedAtMs(roster, 0) && nowMs - writtenAtMs < rosterDelayMs;
  return !mayBeListedSoon;
}
