/** How a new revision replaces the old one. */
import type { SpecProblem } from '@windlass/base';
import type { DeploymentSpec } from '../types.ts';

/** The default of Kubernetes. */
export const progressDeadlineSecondsDefault = 600;

export function rolloutProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  return [...strategyProblems(spec), ...deadlineProblems(spec)];
}

function strategyProblems({ strategy }: DeploymentSpec): readonly SpecProblem[] {
  if (strategy === undefined || strategy.type === 'Recreate') return [];
  const bounds = ['maxSurge', 'maxUnavailable'] as const;
  const malformed = bounds.flatMap((name) => {
    const bound = strategy[name];
    if (typeof bound !== 'string' || parsePercent(bound) !== null) return [];
    const message = 'must be a whole number or a percentage such as 25%';
    return [{ field: `strategy.${name}`, message }];
  });
  const unavailable = strategy.maxUnavailable;
  if (typeof unavailable === 'string' && (parsePercent(unavailable) ?? 0) > 100) {
    const message = 'must be at most 100%';
    return [...malformed, { field: 'strategy.maxUnavailable', message, limit: '100%' }];
  }
  // The default of both is 25%.
  if (bounds.every((name) => isZero(strategy[name]))) {
    const message = 'must not be 0 if maxSurge is 0, because no pod could be replaced';
    return [...malformed, { field: 'strategy.maxUnavailable', message }];
  }
  return malformed;
}

function isZero(bound: number | string | undefined): boolean {
  return typeof bound === 'string' ? parsePercent(bound) === 0 : bound === 0;
}

function parsePercent(text: string): number | null {
  return /^[0-9]{1,6}%$/.test(text) ? Number(text.slice(0, -1)) : null;
}

function deadlineProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  const minReadySeconds = spec.minReadySeconds ?? 0;
  const deadlineSeconds = spec.progressDeadlineSeconds ?? progressDeadlineSecondsDefault;
  if (deadlineSeconds > minReadySeconds) return [];
  const message = `must be greater than minReadySeconds (${minReadySeconds}); the default is ${progressDeadlineSecondsDefault}`;
  return [{ field: 'progressDeadlineSeconds', message }];
}
