/**
 * What the earlier documents of a file would leave in a namespace. Kubernetes' dry runs don't
 * see each other, so each check adds these facts to what it reads from the cluster. See ADR 0108.
 */

import {
  assumeUsed,
  type KubeObject,
  type PersistentVolumeClaim,
  type QuotaAmounts,
} from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import type { ClusterState, DesiredChange, PlannedCall } from '../changes/objects.ts';
import { toMergedDeployment } from '../changes/plan-dependents.ts';
import { volumeClaimLabel } from '../changes/volume-claim-row.ts';
import { objectName, type VolumeClaim } from '../spec/index.ts';
import type { ClaimUser, ClaimUsers, Proposal, Surroundings } from './types.ts';
import { listMountedClaims } from './usage/volumes.ts';

export type Effects = {
  /** The volume claims that they create or change. */
  readonly claims: (VolumeClaim & { readonly isNew: boolean })[];
  /** The service accounts that they create. */
  readonly serviceAccounts: string[];
  /** The Deployments that mount a claim before or after their change, as they are afterwards. */
  readonly claimUsers: (ClaimUser & { readonly claims: string[] })[];
};

/** The effects after one more change. */
export function addEffects(earlier: Effects, proposal: Proposal): Effects {
  const { change, calls } = proposal;
  const written = (change.spec.volumeClaims ?? []).flatMap((claim) => {
    const call = calls.find((each) => isClaimCall(each) && each.name === claim.name);
    if (call === undefined) return [];
    const wasNew = earlier.claims.some(({ name, isNew }) => isNew && name === claim.name);
    return { ...claim, isNew: wasNew || call.verb === 'create' };
  });
  const untouched = earlier.claims.filter(({ name }) => !written.some((it) => it.name === name));
  const accounts = calls.filter(({ kind, verb }) => kind === 'ServiceAccount' && verb === 'create');
  return {
    claims: [...untouched, ...written],
    serviceAccounts: [...earlier.serviceAccounts, ...accounts.map(({ name }) => name)],
    claimUsers: [...earlier.claimUsers, ...describeClaimUser(proposal)],
  };
}

function describeClaimUser({ change, state, calls }: Proposal): Effects['claimUsers'] {
  const isDeletion = change.operation === 'DELETE';
  const next = isDeletion ? null : toMergedDeployment(state.deployment, calls);
  const claimsBefore = state.deployment === null ? [] : listMountedClaims(state.deployment);
  const claims = next === null ? [] : listMountedClaims(next);
  if (claimsBefore.length === 0 && claims.length === 0) return [];
  return [{ name: objectName(change.identity), isRunning: next?.spec?.replicas !== 0, claims }];
}

/** The state for the plan: with the claims and the account of the spec as the effects leave them. */
export function assumeState<State extends ClusterState>(
  state: State,
  { spec }: DesiredChange,
  effects: Effects,
): State {
  const { PersistentVolumeClaim: liveClaims = [], ServiceAccount: accounts = [] } =
    state.dependents;
  const claims = (spec.volumeClaims ?? []).flatMap(({ name }) => {
    const live = liveClaims.find(({ metadata }) => metadata.name === name);
    const written = effects.claims.find((each) => each.name === name);
    return written === undefined ? (live ?? []) : toClaim(written, live);
  });
  const newAccounts = effects.serviceAccounts
    .filter((name) => name === spec.serviceAccountName)
    .map((name): KubeObject => ({ metadata: { name } }));
  const dependents = {
    ...state.dependents,
    PersistentVolumeClaim: claims,
    ServiceAccount: [...accounts, ...newAccounts],
  };
  return { ...state, dependents };
}

/** The cluster doesn't have such a claim yet, so it can't check this call. */
export function writesAssumedClaim(call: PlannedCall, { claims }: Effects): boolean {
  return isClaimCall(call) && claims.some(({ name }) => name === call.name);
}

function isClaimCall({ kind }: PlannedCall): boolean {
  return kind === 'PersistentVolumeClaim';
}

function toClaim(
  { name, size, accessMode = 'ReadWriteOnce', isNew, ...rest }: Effects['claims'][number],
  live?: PersistentVolumeClaim,
): PersistentVolumeClaim {
  const resources = { requests: { storage: size } };
  if (live !== undefined && !isNew) return { ...live, spec: { ...live.spec, resources } };
  return {
    metadata: { name, labels: { [volumeClaimLabel]: 'true' } },
    spec: { ...rest, accessModes: [accessMode], resources },
  };
}

/**
 * The surroundings for the preflight check, as the effects leave them.
 *
 * @param emptyDatabases the names of those that the earlier documents create without data
 * @param quotaIncreases what they use more than before
 */
export function assumeSurroundings(
  surroundings: Surroundings,
  effects: Effects,
  emptyDatabases: readonly string[],
  quotaIncreases: QuotaAmounts,
): Surroundings {
  const objects = new Map(surroundings.objects);
  for (const name of effects.serviceAccounts) objects.set(`ServiceAccount/${name}`, { keys: [] });
  const newClaims = effects.claims.filter(({ isNew }) => isNew);
  for (const claim of newClaims)
    objects.set(`PersistentVolumeClaim/${claim.name}`, {
      keys: [],
      claimSpec: toClaim(claim).spec,
    });
  const claimUsers = surroundings.claimUsers && replaceClaimUsers(surroundings.claimUsers, effects);
  const newStores = new Set([
    ...newClaims.map(({ name }) => `PersistentVolumeClaim/${name}`),
    ...emptyDatabases.map((name) => `Database/${shortName(name)}`),
  ]);
  const quotas = surroundings.quotas?.map((quota) => assumeUsed(quota, quotaIncreases));
  return { ...surroundings, objects, claimUsers, newStores, quotas };
}

function replaceClaimUsers(live: ClaimUsers, { claimUsers }: Effects): ClaimUsers {
  const changed = new Set(claimUsers.map(({ name }) => name));
  const usersByClaim = new Map<string, ClaimUser[]>();
  for (const [claim, users] of live) {
    const unchanged = users.filter(({ name }) => !changed.has(name));
    usersByClaim.set(claim, unchanged);
  }
  for (const { claims, ...user } of claimUsers) {
    for (const claim of claims) {
      const users = usersByClaim.get(claim) ?? [];
      users.push(user);
      usersByClaim.set(claim, users);
    }
  }
  return usersByClaim;
}
