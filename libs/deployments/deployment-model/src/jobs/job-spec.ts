/** Derives the Job of a release, a one-off command or a scheduled job from a Deployment's pod. */

import type { Container, JobSpec, LabelSelector, PodTemplate } from '@windlass/kube-model';
import { compact } from '../pod/fields.ts';
import type { JobCommand } from '../spec/types.ts';
import { type DatabaseWait, toWaitContainer } from './database-wait.ts';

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
export const keptSeconds = 7 * 86_400;

const restartFields = ['restartPolicy', 'restartPolicyRules', 'resizePolicy'];
const servingFields = ['ports', 'lifecycle', 'startupProbe', 'livenessProbe', 'readinessProbe'];
/** Without these, the message is what the command wrote to /dev/termination-log, never its log. */
const messageFields = ['terminationMessagePath', 'terminationMessagePolicy'];
/** With these, Reloader would run a Job again, or start a CronJob, whenever a Secret changes. */
const reloaderAnnotation = /(?:^|\.)reloader\.stakater\.com\//;

type JobLabels = { readonly requestId: string; readonly type: JobType; readonly name?: string };

export type JobOptions = JobCommand &
  JobLabels & {
    /** The name of the main container. */
    readonly main: string;
    /** The Deployment's selector. */
    readonly selector: LabelSelector | undefined;
    /** Its containers get their resources from here: a limit that others gave a server could kill a job. */
    readonly declared?: PodTemplate['spec'] | undefined;
    readonly wait?: DatabaseWait | undefined;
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

/** Takes the Deployment's template, with the fields that others have set. */
export function toJobSpec({ metadata, spec }: PodTemplate, options: JobOptions): JobSpec {
  const { type, command, args, resources, timeoutSeconds = timeoutSecondsDefault[type] } = options;
  const { containers: live = [], initContainers: liveInit = [], affinity, ...pod } = spec ?? {};
  const containers = withResources(live, options.declared?.containers);
  const initContainers = withResources(liveInit, options.declared?.initContainers);
  const main = containers.find(({ name }) => name === options.main) ?? containers[0];
  const kept =
    main && omit(main, ['command', 'args', ...restartFields, ...servingFields, ...messageFields]);
  const sidecars = containers
    .filter((container) => container !== main)
    .map((container) => ({ ...omit(container, restartFields), restartPolicy: 'Always' }));
  const runner = kept && { ...kept, ...compact({ command, args, resources }) };
  const before = [
    // It comes first, because the user's init containers may need the databases too.
    ...(options.wait && runner ? [toWaitContainer(options.wait, runner, timeoutSeconds)] : []),
    ...initContainers.map((init) => omit(init, ['resizePolicy'])),
    ...sidecars,
  ];
  // With one replica on each node, no node would be left for the job.
  const attraction = {
    ...(spec?.volumes?.some((each) => each.persistentVolumeClaim) &&
      preferNodeOf(options.selector)),
    ...omit(affinity ?? {}, ['podAntiAffinity']),
  };
  // Otherwise, autoscalers and disruption budgets would count the pod.
  const { matchLabels = {}, matchExpressions = [] } = options.selector ?? {};
  const selected = [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)];
  const template = {
    metadata: {
      labels: { ...omit(metadata?.labels ?? {}, selected), ...toJobLabels(options) },
      ...(metadata?.annotations && { annotations: withoutReloader(metadata.annotations) }),
    },
    spec: {
      ...pod,
      ...(Object.keys(attraction).length > 0 && { affinity: attraction }),
      ...(before.length > 0 && { initContainers: before }),
      containers: runner ? [runner] : [],
      restartPolicy: 'Never',
      // Unlike the Job's deadline, the pod's keeps the pod and its log.
      activeDeadlineSeconds: timeoutSeconds,
      // Nothing sets this condition, so Services that select other labels send no traffic either.
      readinessGates: [{ conditionType: 'windlass.dev/serves-traffic' }],
    },
  };
  return {
    backoffLimit: 0,
    activeDeadlineSeconds: timeoutSeconds + schedulingSeconds,
    // A CronJob deletes its own old Jobs.
    ...(type !== 'job' && { ttlSecondsAfterFinished: keptSeconds }),
    template,
  };
}

function withoutReloader(annotations: Readonly<Record<string, string>>) {
  const names = Object.keys(annotations).filter((name) => reloaderAnnotation.test(name));
  return omit(annotations, names);
}

function withResources(live: readonly Container[], declared: readonly Container[] = []) {
  return live.map((container) => {
    const { resources } = declared.find(({ name }) => name === container.name) ?? container;
    return { ...omit(container, ['resources']), ...(resources && { resources }) };
  });
}

/** A ReadWriteOnce volume can only be mounted on the node that has it. There may be no such node. */
function preferNodeOf(labelSelector: LabelSelector = {}) {
  const podAffinityTerm = { labelSelector, topologyKey: 'kubernetes.io/hostname' };
  return {
    podAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }],
    },
  };
}

function omit<Fields extends object>(object: Fields, keys: readonly string[]): Fields {
  const kept = { ...object };
  for (const key of keys) Reflect.deleteProperty(kept, key);
  return kept;
}
