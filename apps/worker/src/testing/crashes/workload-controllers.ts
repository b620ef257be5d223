/**
 * Plays the controllers of volume claims, Deployments and Jobs in the cluster in memory. A rollout takes one step,
 * and has no pods. A Job starts its pod in one step, and succeeds in the next.
 * With the image tag `exit-1`, a Job fails. With `never-ready`, a rollout never finishes.
 */
import { required } from '@windlass/base';
import {
  deployments,
  jobs,
  type KubeClient,
  persistentVolumeClaims,
  pods,
  type Resource,
} from '@windlass/kube';
import type { Deployment, Job, KubeObject } from '@windlass/kube-model';

import { toKey } from './memory-store.ts';

const everywhere = { namespace: null };
const controller = { fieldManager: 'kube-controller-manager' };

const failingTag = ':exit-1';
const neverReadyTag = ':never-ready';

export function isBrokenImage(image: string): boolean {
  return image.endsWith(failingTag) || image.endsWith(neverReadyTag);
}

/** @returns the Jobs whose command has started in this step */
export async function stepWorkloads(kube: KubeClient): Promise<readonly Job[]> {
  for (const claim of (await kube.listAll(persistentVolumeClaims, everywhere)).items) {
    const spec = { volumeName: `pvc-${claim.metadata.uid}` };
    await kube.mergePatch(persistentVolumeClaims, toKey(claim), { spec }, controller);
    await setStatus(kube, persistentVolumeClaims, claim, { phase: 'Bound' });
  }
  for (const deployment of (await kube.listAll(deployments, everywhere)).items) {
    const { replicas } = deployment.spec ?? {};
    const ready = getContainer(deployment).image?.endsWith(neverReadyTag) ? 0 : replicas;
    const counts = { updatedReplicas: replicas, readyReplicas: ready, availableReplicas: ready };
    const observedGeneration = deployment.metadata.generation;
    await setStatus(kube, deployments, deployment, { observedGeneration, replicas, ...counts });
  }
  const { items } = await kube.listAll(jobs, everywhere);
  const active = items.filter(({ status }) => status?.active === 1);
  const starting = items.filter(({ spec, status }) => !spec?.suspend && status === undefined);
  for (const job of active) await finishJob(kube, job);
  for (const job of starting) await startJob(kube, job);
  return starting;
}

async function startJob(kube: KubeClient, job: Job): Promise<void> {
  const { namespace = '', name = '', uid = '' } = job.metadata;
  const template = required(job.spec?.template, 'the template');
  const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name, uid }];
  const metadata = { ...template.metadata, namespace, name, ownerReferences };
  await kube.create(pods, { metadata, spec: template.spec }, controller);
  await setPodStatus(kube, job, 'Running', { running: {} });
  await setStatus(kube, jobs, job, { active: 1 });
}

async function finishJob(kube: KubeClient, job: Job): Promise<void> {
  const end = await finishPod(kube, job);
  await setStatus(kube, jobs, job, { conditions: [{ ...end, status: 'True' }] });
}

/** @returns the Job's final condition */
async function finishPod(kube: KubeClient, job: Job) {
  if (job.spec?.activeDeadlineSeconds === 1) {
    await kube.delete(pods, toKey(job));
    return { type: 'Failed', reason: 'DeadlineExceeded' };
  }
  if (getContainer(job).image?.endsWith(failingTag)) {
    await setPodStatus(kube, job, 'Failed', { terminated: { exitCode: 1 } });
    return { type: 'Failed', reason: 'BackoffLimitExceeded' };
  }
  await setPodStatus(kube, job, 'Succeeded', { terminated: { exitCode: 0 } });
  return { type: 'Complete' };
}

/** The pod has the name of its Job. */
function setPodStatus(kube: KubeClient, job: Job, phase: string, state: object) {
  const containerStatuses = [{ name: getContainer(job).name, state }];
  return setStatus(kube, pods, job, { phase, containerStatuses });
}

function setStatus(kube: KubeClient, resource: Resource, object: KubeObject, value: object) {
  const patch = [{ op: 'add', path: '/status', value }] as const;
  return kube.jsonPatch(resource, toKey(object), patch, { ...controller, subresource: 'status' });
}

export function getContainer({ spec }: Deployment | Job) {
  return required(spec?.template.spec?.containers[0], 'the main container');
}
