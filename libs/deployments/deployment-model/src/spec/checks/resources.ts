/** Resource requests and limits. */

import type { SpecProblem } from '@windlass/base';
import { parseQuantityNanos } from '@windlass/kube-model';
import type { ContainerFields, Quantities } from '../../pod/index.ts';
import { memberPath } from '../spec-problem.ts';
import { isQualifiedName } from './metadata.ts';

const plainNames: ReadonlySet<string> = new Set(['cpu', 'memory', 'ephemeral-storage']);
const nanosPerUnit = 10n ** 9n;
const nanosPerMilli = 10n ** 6n;
const nanosPerMebibyte = 2n ** 20n * nanosPerUnit;

export function resourceProblems(spec: Pick<ContainerFields, 'resources'>): readonly SpecProblem[] {
  if (!spec.resources) return [];
  const requests = spec.resources.requests ?? {};
  const limits = spec.resources.limits ?? {};
  const effectiveRequests = { ...limits, ...requests };
  return [
    ...quantityProblems(requests, 'resources.requests'),
    ...quantityProblems(limits, 'resources.limits'),
    ...['memory', 'ephemeral-storage'].flatMap((name) => tinyLimitProblems(name, limits[name])),
    ...Object.entries(requests).flatMap(([name, request]) =>
      pairProblems(name, request, limits[name]),
    ),
    ...Object.keys(limits).flatMap((name) => missingRequestProblems(name, effectiveRequests)),
  ];
}

function quantityProblems(quantities: Quantities, parent: string): readonly SpecProblem[] {
  return Object.entries(quantities).flatMap(([name, text]) => {
    const field = memberPath(parent, name);
    const problems: SpecProblem[] = [];
    if (!isResourceName(name)) {
      const message =
        'must be cpu, memory, ephemeral-storage, hugepages-<size> or an extended resource such as example.com/name';
      problems.push({ field, message });
    }
    const nanos = parseQuantityNanos(text);
    if (nanos === null) {
      problems.push({
        field,
        message: 'must be a quantity such as 250m, 1.5 or 128Mi, at least 0',
      });
    } else if (name === 'cpu' && nanos % nanosPerMilli !== 0n) {
      problems.push({ field, message: 'must be a multiple of 1m', limit: '1m' });
    } else if (isIndivisible(name) && nanos % nanosPerUnit !== 0n) {
      problems.push({ field, message: 'must be a whole number' });
    }
    return problems;
  });
}

/** Kubernetes accepts `512m`, which is half a byte, and `512`. No pod can run with such a limit. */
function tinyLimitProblems(name: string, limit = '0'): readonly SpecProblem[] {
  const nanos = parseQuantityNanos(limit) ?? 0n;
  if (nanos === 0n || nanos >= nanosPerMebibyte) return [];
  const message = 'must be at least 1Mi. Use a unit such as Mi or Gi';
  return [{ field: memberPath('resources.limits', name), message, limit: '1Mi' }];
}

/** Compares a request with its limit. `quantityProblems` already reports invalid quantities. */
function pairProblems(
  name: string,
  request: string,
  limit: string | undefined,
): readonly SpecProblem[] {
  const field = memberPath('resources.requests', name);
  if (limit === undefined) {
    return isIndivisible(name) ? [{ field, message: 'must have a limit with the same value' }] : [];
  }
  const [requestNanos, limitNanos] = [parseQuantityNanos(request), parseQuantityNanos(limit)];
  if (requestNanos === null || limitNanos === null) return [];
  if (isIndivisible(name) && requestNanos !== limitNanos) {
    return [{ field, message: `must equal the limit ${limit}`, limit }];
  }
  return requestNanos > limitNanos
    ? [{ field, message: `must be at most the limit ${limit}`, limit }]
    : [];
}

/** Kubernetes rejects a pod that uses huge pages without a request for cpu or memory. */
function missingRequestProblems(name: string, requests: Quantities): readonly SpecProblem[] {
  const hugePages = name.startsWith('hugepages-');
  if (!hugePages || requests['cpu'] !== undefined || requests['memory'] !== undefined) return [];
  const message = 'must be combined with a request for cpu or memory';
  return [{ field: memberPath('resources.limits', name), message }];
}

function isResourceName(name: string): boolean {
  return (
    plainNames.has(name) ||
    /^hugepages-[0-9]+(?:[KMGTPE]i)?$/.test(name) ||
    (name.includes('/') && isQualifiedName(name) && !/(?:^|\.)kubernetes\.io\//.test(name))
  );
}

/** Huge pages and extended resources can't be overcommitted. */
function isIndivisible(name: string): boolean {
  return !plainNames.has(name);
}
