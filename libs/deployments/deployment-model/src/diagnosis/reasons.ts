/** The title and the next steps for each reason why a rollout fails. */

import { type Finding, type NextStep, runbook, showEvents, showLogs } from '@windlass/diagnosis';
import { isNodeReason, NodeReason } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { type HealthFacts, isCrash } from '../health/index.ts';
import { listVariables } from '../spec/index.ts';
import { normalProgressReasons } from './problems.ts';
import { suggestSetSecret } from './secret-step.ts';
import type { DeploymentDetails, Observed } from './types.ts';

/** The state of a diagnosis for each health. */
export const healthStates = {
  Healthy: 'healthy',
  Progressing: 'progressing',
  Degraded: 'degraded',
  Suspended: 'suspended',
  Stopped: 'stopped',
  Missing: 'missing',
  Deleting: 'deleting',
  Unknown: 'unknown',
} as const;

const imageReasons = ['ErrImageNeverPull', 'ErrImagePull', 'ImagePullBackOff', 'InvalidImageName'];

/** Each phrase follows `Pods` or `New pods`. */
const symptoms: Readonly<Record<string, string>> = {
  ...Object.fromEntries(imageReasons.map((reason) => [reason, 'cannot pull their image'])),
  CreateContainerConfigError: 'cannot start because their configuration is invalid or missing',
  CreateContainerError: 'cannot start their container',
  RunContainerError: 'cannot start their container',
  StartError: 'cannot start their container',
  OOMKilled: 'run out of memory',
  PostStartHookError: 'fail their postStart hook',
  StartupProbeFailed: 'fail their startup probe',
  LivenessProbeFailed: 'fail their liveness probe',
  NotReady: 'are not ready',
  Unschedulable: 'cannot be scheduled',
  FailedMount: 'cannot mount a volume',
  FailedCreate: 'cannot be created',
  ReplicaSetCreateError: 'cannot be created',
  Evicted: 'are being evicted',
};

/** These don't depend on the revision. */
const nodeTitles: Readonly<Record<string, string>> = {
  [NodeReason.NotResponding]: 'A node is not responding',
  [NodeReason.StuckTerminating]: 'A stuck pod blocks the rollout',
  [NodeReason.VolumeUnreachable]: 'Pods cannot reach their volume',
};

/** @param hasWorked whether the same pods have been healthy before */
export function getTitle(observed: Observed, exitCode: number | null, hasWorked: boolean): string {
  const { healthReason, healthFacts, downSince } = observed;
  const nodeTitle = nodeTitles[healthReason];
  if (nodeTitle !== undefined) return nodeTitle;
  if (healthFacts?.isProbeRedirected) return 'A probe is redirected to HTTPS';
  if (downSince !== null && normalProgressReasons.has(healthReason)) return 'No pods are ready';
  if (healthReason === 'CrashLoopBackOff' || healthReason === 'ContainerExited') {
    const title = hasWorked ? 'Pods keep crashing' : 'New pods crash on startup';
    return exitCode === null ? title : `${title} (exit code ${exitCode})`;
  }
  const symptom = healthFacts?.quota ? 'exceed a resource quota' : symptoms[healthReason];
  if (symptom === undefined) return hasWorked ? 'Pods are unavailable' : 'Rollout is stuck';
  return `${hasWorked ? 'Pods' : 'New pods'} ${symptom}`;
}

/** Where to start investigating, and the runbook. */
export function getSteps({ healthReason, healthFacts }: Observed): readonly NextStep[] {
  if (isCrash(healthReason)) {
    const logs = { action: 'logs', label: 'View logs before the crash', previous: true } as const;
    return [logs, runbook('crash-loop')];
  }
  if (isNodeReason(healthReason)) return [showEvents, runbook('node-lost')];
  if (imageReasons.includes(healthReason)) return [showEvents, runbook('image-pull')];
  const page = healthFacts?.quota ? 'quota' : 'rollout-stuck';
  return [healthReason === 'NotReady' ? showLogs : showEvents, runbook(page)];
}

/** Whether a pod that fails for this reason has run its container, and so has a log. */
export function hasStarted(reason: string | null): boolean {
  return reason === 'Error' || reason === 'Completed' || isCrash(reason ?? '');
}

type Advice = Pick<Finding, 'advice' | 'adviceWithoutTeam' | 'next'>;

/** Empty unless the facts show what to do. */
export function adviseOnFacts({ healthFacts }: Observed, details: DeploymentDetails): Advice {
  if (healthFacts?.missingSecret) return adviseOnSecret(healthFacts.missingSecret, details);
  if (healthFacts?.quota !== 'exceeded') return {};
  // The ReplicaSet controller backs off for up to 16 minutes, and doesn't notice that there is room.
  return {
    advice:
      'Free up room in the namespace, or ask an admin to raise its quota. Once there is room, a restart retries at once.',
    next: [{ action: 'restart', label: 'Restart', condition: 'once there is room' }],
  };
}

function adviseOnSecret(
  { name, key: missingKey }: NonNullable<HealthFacts['missingSecret']>,
  { request: { namespace }, revisions }: DeploymentDetails,
): Advice {
  const spec = revisions.find(({ status }) => status === 'SUCCESS')?.spec ?? {};
  const variable = listVariables(spec)
    .map((each) => each.variable)
    .find(({ secretKeyRef }) => secretKeyRef?.name === name);
  if (variable?.database !== undefined) {
    const target = { kind: 'database', name: variable.database.name, namespace } as const;
    return {
      advice: 'That Secret belongs to a database. Check the database first.',
      next: [{ action: 'why', label: `View database ${shortName(target.name)}`, target }],
    };
  }
  const key = missingKey ?? variable?.secretKeyRef?.key;
  return {
    advice: `Set the missing value in the secret ${name}`,
    adviceWithoutTeam: `Windlass only manages the secrets of teams. Create or complete the Secret ${name} with kubectl.`,
    next: [suggestSetSecret('Set the missing value', { name, namespace }, key)],
  };
}
