/** The steps of the tour, one function for each. Each returns the line to print. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ApiClient } from '@windlass/api-client';
import { formatDuration } from '@windlass/base';
import type { Kubectl } from '../kubectl.ts';
import { findDeployment, TourFailure } from './api.ts';

export type TourContext = {
  readonly api: ApiClient;
  readonly cluster: Kubectl;
  /** Where the deployment is created. */
  readonly namespace: string;
  /** Maximum time for one step: a real cluster may have to pull an image. */
  readonly stepDeadlineMs: number;
};

const tourIdentifier = 'tour-web';
export const tourImage = 'nginx:1.27';
const replicasScaled = 3;
const pollMs = 50;

/** Deletes what an interrupted tour left behind. Returns the line to show, or null. */
export async function deleteLeftovers(context: TourContext): Promise<string | null> {
  const query = { identifier: tourIdentifier };
  const open: string[] = [];
  for await (const found of context.api.list('/api/v1/deployments/requests', { query })) {
    if (found.type !== 'DELETE' || found.status !== 'SUCCESS') open.push(found.id);
  }
  for (const id of open) await removeRequest(context, id, tourIdentifier);
  return open.length === 0 ? null : 'Deleted leftovers from an earlier tour';
}

/** Requests the deployment. Returns the request's ID and the line to show. */
export async function request(context: TourContext): Promise<{ id: string; line: string }> {
  const body = { identifier: tourIdentifier, image: tourImage, namespace: context.namespace };
  const { id, status } = (await context.api.createRequest(body)).request;
  return {
    id,
    line: `Requested deployment ${tourIdentifier} (${tourImage}). Request ${id} is ${status}`,
  };
}

export async function waitUntilApplied(context: TourContext, id: string): Promise<string> {
  await untilSuccess(context, id);
  return 'Applied the request to the cluster. Its status is SUCCESS';
}

export async function waitForRollout(context: TourContext): Promise<string> {
  await untilReady(context, 1);
  const image = await clusterField(context, '{.spec.template.spec.containers[0].image}');
  return `Rolled out ${image}. The deployment is Healthy, and 1 of 1 pods is ready`;
}

export async function scale(context: TourContext): Promise<string> {
  await context.api.POST('/api/v1/deployments/{id}/scale', {
    params: { path: { id: tourIdentifier } },
    body: { replicas: replicasScaled },
  });
  await untilReady(context, replicasScaled);
  const ready = await clusterField(context, '{.status.readyReplicas}');
  if (ready !== String(replicasScaled)) {
    throw new TourFailure(`the cluster shows ${ready} ready pods, not ${replicasScaled}`);
  }
  return `Scaled up. The API and the cluster both report ${ready} of ${replicasScaled} pods ready`;
}

export async function deleteDeployment(context: TourContext, id: string): Promise<string> {
  await removeRequest(context, id, tourIdentifier);
  return 'Deleted the deployment from the cluster and the API';
}

/** Deletes a deployment, and waits until it is gone. */
export async function removeRequest(
  context: TourContext,
  id: string,
  identifier: string,
): Promise<void> {
  await context.api.DELETE('/api/v1/deployments/requests/{id}', { params: { path: { id } } });
  await untilSuccess(context, id);
  await until(context, 'the deployment is still in the cluster', async () => {
    const { namespace, cluster } = context;
    const name = `deployment/${identifier}`;
    return (await cluster.run('get', name, '-n', namespace, '--ignore-not-found')) === '';
  });
  await until(context, 'the API still shows the deployment', async () => {
    return (await findDeployment(context.api, identifier)) === null;
  });
}

export async function untilSuccess(context: TourContext, id: string): Promise<void> {
  const { api, stepDeadlineMs } = context;
  const { status, error } = await api.waitForRequest(id, { deadlineMs: stepDeadlineMs });
  if (status === 'SUCCESS') return;
  throw new TourFailure(
    error === null
      ? `the request is still ${status} after ${formatDuration(stepDeadlineMs)}`
      : `the request failed: ${error.code}: ${error.message}`,
  );
}

async function untilReady(context: TourContext, replicas: number): Promise<void> {
  let seen = 'no such deployment';
  await until(
    context,
    () => `the API shows ${seen}`,
    async () => {
      const body = await findDeployment(context.api, tourIdentifier);
      // Not synced from the cluster yet.
      if (body === null) return false;
      seen = `${body.health}, ${body.readyReplicas} of ${body.replicas} ready`;
      if (body.healthMessage !== '') seen += ` (${body.healthMessage})`;
      const ready = body.readyReplicas === replicas && body.replicas === replicas;
      return ready && body.health === 'Healthy';
    },
  );
}

async function clusterField(context: TourContext, jsonPath: string): Promise<string> {
  const { namespace, cluster } = context;
  const name = `deployment/${tourIdentifier}`;
  return cluster.run('get', name, '-n', namespace, '-o', `jsonpath=${jsonPath}`);
}

export async function until(
  context: TourContext,
  otherwise: string | (() => string),
  condition: () => Promise<boolean>,
): Promise<void> {
  const endMs = performance.now() + context.stepDeadlineMs;
  while (!(await condition())) {
    if (performance.now() > endMs) {
      const what = typeof otherwise === 'string' ? otherwise : otherwise();
      throw new TourFailure(`${what} after ${formatDuration(context.stepDeadlineMs)}`);
    }
    await sleep(pollMs);
  }
}
