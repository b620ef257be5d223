/** Copies the namespaces of teams from the cluster to PostgreSQL, where the API reads them. */
import { type KubeClient, KubeError, namespaces } from '@windlass/kube';
import type { ObjectMeta } from '@windlass/kube-model';
import type { Round } from '@windlass/lifecycle';
import type { TeamNamespace, TeamStore } from '@windlass/team-store';
import type { Log } from '@windlass/telemetry';
import { findRemovedTeams } from './roster.ts';
import type { Shares } from './shares.ts';
import {
  findPoolProblem,
  findRejectedEntries,
  teamLabel,
  toTeamNamespace,
} from './team-namespace.ts';

export type TeamsDeps = {
  readonly kube: Pick<KubeClient, 'get' | 'listAll'>;
  readonly teams: TeamStore;
  readonly log: Log;
};

/** What is ignored in a namespace's annotations and labels. */
type Problems = { readonly entries: string; readonly pool: string | null };

/** Kubernetes itself is tested with up to this many namespaces. */
const namespacesMax = 10_000;

/** An installation without teams doesn't need the permission, so a denial isn't a failure. */
export function createTeamsRound(deps: TeamsDeps & { readonly shares: Shares }): Round {
  let wasForbidden = false;
  const reported = new Map<string, Problems>();
  return async (signal) => {
    const listed = await copyTeams(deps, signal, reported);
    const isForbidden = listed === 'forbidden';
    if (isForbidden && !wasForbidden) {
      deps.log.warn('teams_not_listed', { reason: 'no permission to list namespaces' });
    }
    wasForbidden = isForbidden;
    if (!isForbidden) deps.shares.update(listed);
    return true;
  };
}

/**
 * Only a complete list changes the copy. A 403 doesn't count as an empty list: that would lock all
 * members out of their namespaces.
 *
 * @param reported the problems of each namespace that are already in the log
 */
export async function copyTeams(
  { kube, teams, log }: TeamsDeps,
  signal: AbortSignal,
  reported = new Map<string, Problems>(),
): Promise<readonly TeamNamespace[] | 'forbidden'> {
  const version = await teams.listVersion();
  const selection = { namespace: null, labelSelector: teamLabel, itemsMax: namespacesMax };
  const list = await kube.listAll(namespaces, { ...selection, signal }).catch((error: unknown) => {
    if (error instanceof KubeError && error.status === 403) return null;
    throw error;
  });
  if (list === null) return 'forbidden';
  const before = new Map(reported);
  reported.clear();
  for (const { metadata } of list.items) {
    const { name: namespace = '' } = metadata;
    reported.set(namespace, reportProblems(log, metadata, before.get(namespace)));
  }
  const removed = await findRemovedTeams(kube, list.items, signal);
  const labelled = list.items.flatMap(({ metadata }) => {
    const team = toTeamNamespace(metadata);
    if (team === null) return [];
    const nobody = removed.has(metadata.name) && { members: [], hosts: [], pool: null };
    return [{ ...team, ...nobody, uid: metadata.uid, createdAt: metadata.creationTimestamp }];
  });
  for (const changed of await teams.saveList(version, labelled)) {
    log.info('team_namespace_changed', changed);
  }
  return labelled;
}

/** Returns the namespace's problems, and logs the new ones. */
function reportProblems(log: Log, metadata: ObjectMeta, known: Problems | undefined): Problems {
  const { name: namespace = '' } = metadata;
  const entries = findRejectedEntries(metadata).join(',');
  if (entries !== '' && entries !== known?.entries) {
    const remedy = 'write the annotation as a valid JSON list of strings';
    log.warn('team_entries_rejected', { namespace, entries, remedy });
  }
  const pool = findPoolProblem(metadata);
  if (pool !== null && pool !== known?.pool) {
    log.warn('pool_label_ignored', { namespace, reason: pool });
  }
  return { entries, pool };
}
