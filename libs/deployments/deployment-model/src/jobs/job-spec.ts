/** Derives the Job of a release, a one-off command or a scheduled job from a Deployment's pod. */
import type { Container, JobSpec, LabelSelector, PodTemplate } from '@windlass/kube-types';
import type { JobCommand } from '../spec/types.ts';

export const jobTypes = ['release', 'run', 'job'] as const;
export type JobType = (typeof jobTypes)[number];

export const jobLabelNames = {
  request: 'windlass.dev/request',
  type: 'windlass.dev/job-type',
  /** The name of an item of `jobs`. */
  job: 'windlass.dev/job',
} as const;

export const timeoutSecondsDefault = { release: 600, run: 3_600, job: 3_600 } as const;
/** A pod's deadline only starts on a node. The Job's deadline also ends pods that never get one. */
const schedulingSeconds = 300;
const keptSeconds = 7 * 86_400;

type JobLabels = { readonly requestId: string; readonly type: JobType; readonly name?: string };

export type JobOptions = JobCommand &
  JobLabels & {
    /** The name of the main container. */
    readonly main: string;
    /** The Deployment's selector. */
    readonly selector: LabelSelector | undefined;
  };

/** The labels of a Job, a CronJob and their pods. */
export function toJobLabels({ requestId, type, name }: JobLabels): Record<string, string> {
  return {
    [jobLabelNames.request]: requestId,
    [jobLabelNames.type]: type,
    ...(name !== undefined && { [jobLabelNames.job]: name }),
  };
}

/** Selects the Jobs, CronJobs and job pods of a deployment: all, or those of one type. */
export function formatJobSelector(requestId: string, type?: JobType): string {
  const suffix = type === undefined ? '' : `=${type}`;
  return `${jobLabelNames.request}=${requestId},${jobLabelNames.type}${suffix}`;
}

/** @param template the Deployment's, with the fields that others have set */
export function toJobSpec(template: PodTemplate, options: JobOptions): JobSpec {
  const { type, timeoutSeconds = timeoutSecondsDefault[type] } = options;
  return {
    backoffLimit: 0,
    activeDeadlineSeconds: timeoutSeconds + schedulingSeconds,
    // A CronJob deletes its own old Jobs.
    ...(type !== 'job' && { ttlSecondsAfterFinished: keptSeconds }),
    template: toJobPod(template, { ...options, timeoutSeconds }),
  };
}

function toJobPod(
  { metadata, spec }: PodTemplate,
  options: JobOptions & { readonly timeoutSeconds: number },
): PodTemplate {
  const { containers = [], initContainers = [], affinity, ...pod } = spec ?? {};
  const main = containers.find(({ name }) => name === options.main) ?? containers[0];
  const sidecars = containers
    .filter((container) => container !== main)
    .map((container) => ({ ...withoutRestarts(container), restartPolicy: 'Always' }));
  const before = [...initContainers.map(({ resizePolicy: _resize, ...init }) => init), ...sidecars];
  // With one replica on each node, no node would be left for the job.
  const { podAntiAffinity: _antiAffinity, ...attraction } = affinity ?? {};
  return {
    metadata: {
      labels: { ...toUnselected(metadata?.labels, options.selector), ...toJobLabels(options) },
      ...(metadata?.annotations && { annotations: metadata.annotations }),
    },
    spec: {
      ...pod,
      ...(Object.keys(attraction).length > 0 && { affinity: attraction }),
      ...(before.length > 0 && { initContainers: before }),
      containers: main === undefined ? [] : [toMainContainer(main, options)],
      restartPolicy: 'Never',
      // Unlike the Job's deadline, the pod's keeps the pod and its log.
      activeDeadlineSeconds: options.timeoutSeconds,
      // Nothing sets this condition, so Services that select other labels send no traffic either.
      readinessGates: [{ conditionType: 'windlass.dev/serves-traffic' }],
    },
  };
}

function toMainContainer(container: Container, { command, resources }: JobCommand): Container {
  const {
    args: _args,
    ports: _ports,
    lifecycle: _hooks,
    startupProbe: _startup,
    livenessProbe: _liveness,
    readinessProbe: _readiness,
    // With the defaults, the message is what the command wrote to /dev/termination-log, never its log.
    terminationMessagePath: _path,
    terminationMessagePolicy: _policy,
    ...kept
  } = withoutRestarts(container);
  return { ...kept, command, ...(resources && { resources }) };
}

function withoutRestarts(container: Container): Container {
  const {
    restartPolicy: _policy,
    restartPolicyRules: _rules,
    resizePolicy: _,
    ...kept
  } = container;
  return kept;
}

/** Labels that the selector doesn't match, so that no autoscaler or budget counts the pod. */
function toUnselected(
  labels: Readonly<Record<string, string>> = {},
  { matchLabels = {}, matchExpressions = [] }: LabelSelector = {},
): Record<string, string> {
  const required = matchExpressions.filter(({ operator }) => ['In', 'Exists'].includes(operator));
  const keys = [...Object.keys(matchLabels), ...required.map(({ key }) => key)];
  const [excluded] = matchExpressions;
  // A selector that only excludes labels matches every pod without them.
  if (keys.length === 0 && excluded !== undefined) {
    return { ...labels, [excluded.key]: excluded.values?.[0] ?? '' };
  }
  return Object.fromEntries(Object.entries(labels).filter(([key]) => !keys.includes(key)));
}
