/**
 * All PromQL that the API sends. Each value is the peak of the busiest pod during one step, because
 * limits apply to each container, and an average would hide the spike that killed it. With `max`,
 * a container that was restarted, or is scraped twice, doesn't count twice.
 */
import { escapePattern } from './pod-names.ts';

export const rangeSeconds = { hour: 3_600, day: 86_400, week: 604_800 } as const;
export type GraphRange = keyof typeof rangeSeconds;
export type Metric = 'cpu' | 'memory' | 'disk';

/** A week in steps of an hour. A shorter time gets the first of `shorterStepsSeconds` that fits. */
const stepsMax = 168;
const shorterStepsSeconds = [30, 60, 300, 600, 1_800];
/** A rate needs two samples. Prometheus scrapes every minute by default, and cAdvisor adds jitter. */
const rateSeconds = 150;
/** Contains one sample at that interval. */
const gaugeSecondsMin = 80;
/** How often the rate is computed within a step. Less than `rateSeconds`, so no usage is skipped. */
const resolutionSecondsMax = 60;

/** Which series belong to a deployment or database. */
export type Selection = {
  readonly namespace: string;
  /** Patterns are regular expressions (RE2) for whole names. */
  readonly podPattern: string;
  /** Null if it has no graph of its disk. */
  readonly claimPattern: string | null;
  readonly mainContainer: string;
  readonly sidecars: readonly string[];
  /** No sample from before this time is used. */
  readonly createdAtMs: number;
  /** It may have taken over pods or volumes. Otherwise, older ones belong to a predecessor. */
  readonly mayInherit: boolean;
};

/** The ends of the first and last step, as Unix times. Both are multiples of the step. */
export type Steps = Readonly<Record<'startSeconds' | 'endSeconds' | 'stepSeconds', number>>;

/** The last step contains `toMs`, so it is usually incomplete. */
export function planSteps(fromMs: number, toMs: number): Steps {
  const seconds = (toMs - fromMs) / 1_000;
  const stepSeconds =
    shorterStepsSeconds.find((step) => seconds <= step * stepsMax) ?? rangeSeconds.hour;
  const roundUp = (timeMs: number) => Math.ceil(timeMs / 1_000 / stepSeconds) * stepSeconds;
  return { startSeconds: roundUp(fromMs), endSeconds: roundUp(toMs), stepSeconds };
}

/** Millicores for the CPU, otherwise bytes. The result has one series per container, or one disk. */
export function buildQuery(metric: Metric, selection: Selection, steps: Steps): string {
  const { stepSeconds } = steps;
  const gaugeSeconds = Math.max(stepSeconds, gaugeSecondsMin);
  if (metric === 'disk') {
    const labels = `namespace=${quote(selection.namespace)},persistentvolumeclaim=~${quote(selection.claimPattern ?? '')}`;
    const used = `kubelet_volume_stats_used_bytes{${labels}}`;
    return `max(${applySinceCreation('max_over_time', used, gaugeSeconds, selection)})`;
  }
  const labels = matchContainers(selection, [selection.mainContainer, ...selection.sidecars]);
  if (metric === 'memory') {
    const used = `container_memory_working_set_bytes{${labels}}`;
    const peaks = applySinceCreation('max_over_time', used, gaugeSeconds, selection);
    return takeBusiestPod(peaks, selection, steps);
  }
  const used = `container_cpu_usage_seconds_total{${labels}}`;
  const rates = applySinceCreation('rate', used, rateSeconds, selection);
  const resolutionSeconds = Math.min(stepSeconds, resolutionSecondsMax);
  const peaks = `max_over_time(${rates}[${stepSeconds}s:${resolutionSeconds}s])`;
  return `1000 * ${takeBusiestPod(peaks, selection, steps)}`;
}

/** JSON's escape sequences are valid in PromQL. */
function quote(text: string): string {
  return JSON.stringify(text);
}

/** Naming the containers leaves out the pause container, and the total of the pod. */
function matchContainers({ namespace, podPattern }: Selection, names: readonly string[]): string {
  const containerPattern = names.map(escapePattern).join('|');
  return `namespace=${quote(namespace)},pod=~${quote(podPattern)},container=~${quote(containerPattern)}`;
}

/**
 * Applies a function to a window of samples, without the series that existed before the creation.
 * Inherited series are only left out while the window reaches back that far.
 */
function applySinceCreation(
  operation: 'rate' | 'max_over_time',
  selector: string,
  windowSeconds: number,
  { createdAtMs, mayInherit }: Selection,
): string {
  const createdSeconds = createdAtMs / 1_000;
  const samples = `${selector}[${windowSeconds}s]`;
  const older = `present_over_time(${samples} @ ${createdSeconds})`;
  const reachesBack = `vector(time()) < ${createdSeconds + windowSeconds}`;
  const excluded = mayInherit ? `(${older} and on () ${reachesBack})` : older;
  return `(${operation}(${samples}) unless ${excluded})`;
}

/**
 * Only pods with the main container count, which has the deployment's full name. Otherwise, a user
 * could choose a name whose pattern matches the pods of others, and read them as a sidecar.
 */
function takeBusiestPod(values: string, selection: Selection, steps: Steps): string {
  if (selection.sidecars.length === 0) return `max by (container) (${values})`;
  const { startSeconds, endSeconds, stepSeconds } = steps;
  const main = `container_memory_working_set_bytes{${matchContainers(selection, [selection.mainContainer])}}`;
  const seconds = endSeconds - startSeconds + stepSeconds + rateSeconds;
  const ownPods = `present_over_time(${main}[${seconds}s] @ ${endSeconds})`;
  return `max by (container) (${values} and on (pod) ${ownPods})`;
}
