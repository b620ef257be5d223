/** Decides in which namespaces users may create resources. */
import {
  checkAdopter,
  checkNamespace,
  type NamespaceContext,
  type SafetyPolicy,
} from '@windlass/deployment-model';
import type { WindlassError } from '@windlass/errors';
import type { Caller } from '../http/caller.ts';
import { toPolicyError, violationProblem } from '../use-cases/errors.ts';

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
    team: found === null ? null : { isOpen, hosts: found.hosts },
    callerNamespaces: caller.role === 'admin' ? all : own,
  };
}
