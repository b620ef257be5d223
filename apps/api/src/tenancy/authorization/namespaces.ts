/** Decides in which namespaces users may create resources. */
import {
  checkAdopter,
  checkNamespace,
  type NamespaceContext,
  type SafetyPolicy,
} from '@windlass/deployment-model';
import type { RequestStore } from '@windlass/deployment-store';
import type { WindlassError } from '@windlass/errors';
import type { Caller } from '../../common/http/caller.ts';
import { toPolicyError, violationProblem } from '../../common/use-cases/errors.ts';
import type { TeamDirectory } from '../teams/directory.ts';

/** Checks only the namespace. For resources whose pods Windlass doesn't define. */
export type NamespaceAdmission = (context: NamespaceContext) => WindlassError | null;

export function createNamespaceAdmission(policy: SafetyPolicy): NamespaceAdmission {
  return (context) => toPolicyError(checkNamespace(context, policy).map(violationProblem));
}

/** Returns null if the caller can adopt and unadopt in this namespace. */
export type AdoptionAdmission = (caller: Caller, namespace: string) => WindlassError | null;

export function createAdoptionAdmission(policy: SafetyPolicy): AdoptionAdmission {
  return (caller, namespace) => {
    const context = buildNamespaceContext(caller, namespace);
    const violations = checkAdopter(context, caller.role === 'admin', policy);
    return toPolicyError(violations.map(violationProblem));
  };
}

/** What the policy must know about a namespace and the caller. Part of every `PolicyContext`. */
export function buildNamespaceContext(caller: Caller, namespace: string): NamespaceContext {
  const { own, all, find } = caller.teams;
  const found = find(namespace);
  const isOpen = caller.role === 'admin' || own.includes(namespace);
  return {
    namespace,
    team: found === null ? null : { isOpen, hosts: found.hosts, isInPool: found.pool !== null },
    callerNamespaces: caller.role === 'admin' ? all : own,
  };
}

/** Whether any user can run pods in this namespace through Windlass. */
export async function canDeployTo(
  deps: {
    readonly teams: TeamDirectory;
    readonly requests: RequestStore;
    readonly rules: SafetyPolicy;
  },
  namespace: string,
): Promise<boolean> {
  if (checkNamespace({ namespace, team: null }, deps.rules).length === 0) return true;
  if ((await deps.teams.getTeams({ userId: '', groups: [] })).find(namespace) !== null) return true;
  // Deployments can be adopted anywhere, and stay in a namespace that is no longer allowed.
  const page = { limit: 1, after: null };
  const { items } = await deps.requests.listRequests(
    { userId: null },
    { namespaces: [namespace] },
    page,
  );
  return items.length > 0;
}
