/**
 * Decides when a Deployment gets the defaults of Windlass: those for pods, and `minReadySeconds`.
 * A change is planned without them. They are only added if it replaces the pods anyway, so that an
 * upgrade or a new setting restarts nothing. A rollback gets the pods as they were.
 */
import type { Deployment, PodTemplate } from '@windlass/kube-model';
import { compact, toFields } from '../pod/fields.ts';
import { progressDeadlineSecondsDefault } from '../spec/checks/rollout.ts';
import {
  annotationNames,
  containerName,
  type DeploymentSpec,
  readRestored,
} from '../spec/index.ts';
import {
  findProbeTarget,
  hasPodDefault,
  withAlwaysPull,
  withDefaultProbe,
  withoutPodDefaults,
} from '../spec/pod-defaults.ts';
import { isSameJson } from '../spec/same-spec.ts';
import type { DesiredChange } from './objects.ts';

type Present = {
  readonly live: Deployment;
  /** `live` without the defaults. */
  readonly plain: Deployment;
  readonly before: DeploymentSpec;
  /** Whether the planned pods are those of an earlier ReplicaSet. */
  readonly isRestored: boolean;
};

/** The Deployment as this spec describes it. */
export function withoutAddedDefaults(
  live: Deployment,
  spec: Partial<DeploymentSpec>,
  main: string,
): Deployment {
  if (live.spec === undefined) return live;
  const template = withoutPodDefaults(live.spec.template, spec, main);
  const plain = { ...live, spec: { ...live.spec, template } };
  return readDefaultSeconds(live) > 0 ? setDefaultSeconds(plain, 0) : plain;
}

export function addDefaultsToNew(planned: Deployment, change: DesiredChange): Deployment {
  const template = addPodDefaults(getTemplate(planned), change, true);
  return addMinReady(withTemplate(planned, template), change, change.settings?.minReadySeconds);
}

/** @param planned the result of the change, based on `plain` */
export function addDefaults(
  planned: Deployment,
  change: DesiredChange,
  present: Present,
): Deployment {
  const { live } = present;
  const template = present.isRestored ? getTemplate(planned) : choosePods(planned, change, present);
  const keepsPods = isSameJson(template, getTemplate(live));
  const seconds = keepsPods ? readDefaultSeconds(live) : change.settings?.minReadySeconds;
  return addMinReady(withTemplate(planned, template), change, seconds);
}

function choosePods(planned: Deployment, change: DesiredChange, present: Present): PodTemplate {
  const { live, plain, before } = present;
  const main = containerName(change.identity);
  const hasProbe = hasPodDefault(getTemplate(live), 'readinessProbe');
  // On its old port, the probe would no longer show whether the Service works.
  const movesProbe =
    hasProbe && !isSameJson(findProbeTarget(before, main), findProbeTarget(change.spec, main));
  if (!movesProbe && isSameJson(getTemplate(planned), getTemplate(plain))) return getTemplate(live);
  // The earlier ReplicaSet is gone. Its pods can't have had a probe that these still lack.
  const isRollback = readRestored(change.patch) !== undefined;
  return addPodDefaults(getTemplate(planned), change, hasProbe || !isRollback);
}

function addPodDefaults(template: PodTemplate, change: DesiredChange, mayProbe: boolean) {
  const { spec, identity, isTeam, settings } = change;
  const main = containerName(identity);
  const probed = mayProbe ? withDefaultProbe(template, findProbeTarget(spec, main)) : template;
  return isTeam && settings?.alwaysPullImages ? withAlwaysPull(probed, spec, main) : probed;
}

/** Kubernetes rejects a time that reaches the progress deadline. Half of that leaves time to start. */
function addMinReady(planned: Deployment, { spec }: DesiredChange, seconds = 0): Deployment {
  const { minReadySeconds, progressDeadlineSeconds = progressDeadlineSecondsDefault } =
    planned.spec ?? {};
  if (spec.minReadySeconds !== undefined || minReadySeconds) return planned;
  return setDefaultSeconds(planned, Math.min(seconds, Math.floor(progressDeadlineSeconds / 2)));
}

/** 0 unless the Deployment still has the value that Windlass has chosen. */
function readDefaultSeconds({ metadata, spec }: Deployment): number {
  const seconds = Number(metadata.annotations?.[annotationNames.minReadySeconds]);
  return seconds === spec?.minReadySeconds ? seconds : 0;
}

function setDefaultSeconds(deployment: Deployment, seconds: number): Deployment {
  if (deployment.spec === undefined) return deployment;
  const { minReadySeconds: _seconds, ...spec } = deployment.spec;
  const annotations = compact({
    ...deployment.metadata.annotations,
    [annotationNames.minReadySeconds]: seconds > 0 ? String(seconds) : undefined,
  });
  return {
    ...deployment,
    metadata: { ...deployment.metadata, ...toFields({ annotations }) },
    spec: seconds > 0 ? { ...spec, minReadySeconds: seconds } : spec,
  };
}

function getTemplate({ spec }: Deployment): PodTemplate {
  return spec?.template ?? {};
}

function withTemplate(deployment: Deployment, template: PodTemplate): Deployment {
  return { ...deployment, ...(deployment.spec && { spec: { ...deployment.spec, template } }) };
}
