/**
 * Outages. The cluster is shared with other tests, so no node is really lost: the steps do to the pods
 * what the node controller does, and a finalizer keeps them terminating, as a silent kubelet would.
 */
// oxlint-disable vitest/no-standalone-expect -- the steps run inside the search's test
import { required } from '@windlass/base';
import type { Deployment, Pod } from '@windlass/kube-model';
import { eventually } from '@windlass/testkit';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import {
  type Model,
  readReported,
  soon,
  toStep,
  type World,
  windlass,
  withoutAdvice,
} from './checks.ts';
import { list, toPath } from './objects.ts';

type Outage = { readonly pods: readonly Pod[]; readonly deployment: Deployment };

async function patch(world: World, kind: 'pods' | 'deployments', path: string, body: object) {
  const url = `${toPath(world, kind, path)}?fieldManager=kubectl-patch`;
  const { status, text } = await world.kube.send('PATCH', url, body);
  expect(`${status} ${text}`).toMatch(/^(?:200|404) /);
}

/** Without the webhooks, because a new one would replace the pods that the step is about to lose. */
async function patchSpec(world: World, spec: object) {
  const { active } = world.admission;
  const suspended = [...active];
  active.clear();
  await patch(world, 'deployments', world.name, { spec });
  for (const each of suspended) active.add(each);
}

async function patchPods(world: World, pods: readonly Pod[], path: string, body: object) {
  for (const { metadata } of pods) await patch(world, 'pods', `${metadata.name}${path}`, body);
}

const setConditions = (status: string, reason: string | null, ...types: string[]) =>
  types.map((type) => ({ type, status, reason }));

/** Check 7, and that `status`, `why` and `get` agree. Returns the texts of the diagnosis. */
async function expectProblem(world: World, severity: string, reason: string): Promise<string> {
  return eventually(async () => {
    const read = async (line: string) =>
      JSON.parse((await windlass(world, `${line} -o json`)).stdout);
    const isOwn = ({ name }: { name: string }) => name.startsWith(world.name);
    const explained = (await read(`why ${world.name}`)).items.find(isOwn);
    const listed = (await read('status')).problems.find(isOwn);
    const { healthReason, healthMessage, warnings } = await readReported(world);
    const expected = { severity, summary: expect.stringContaining(healthMessage) };
    expect([explained, listed, healthReason], 'check 7: an outage is reported').toMatchObject([
      expected,
      expected,
      reason,
    ]);
    // As text, so that its suggestions are run.
    await windlass(world, `why ${world.name}`);
    const isWarning = (cause: string) =>
      warnings.some(({ message }: { message: string }) => cause.includes(message.slice(0, -1)));
    const causes = explained.causes.filter((cause: string) => !isWarning(cause));
    return [explained.title, explained.summary, ...causes].join('\n');
  }, soon);
}

/** Runs `during` while the deployment has pods, and then makes them ready again. */
function toOutageStep(title: string, during: (world: World, outage: Outage) => Promise<void>) {
  const run = async (model: Model, world: World) => {
    const outage = await eventually(async () => {
      const deployment = required((await list<Deployment>(world, 'deployments'))[0], 'it');
      const pods = (await list<Pod>(world, 'pods')).filter(
        ({ metadata }) => metadata.ownerReferences?.[0]?.kind === 'ReplicaSet',
      );
      const counts = [pods.length, deployment.status?.readyReplicas ?? 0];
      expect(counts).toEqual([deployment.spec?.replicas, deployment.spec?.replicas]);
      return { pods, deployment };
    }, soon);
    if (outage.pods.length === 0) return;
    try {
      await during(withoutAdvice(world), outage);
    } finally {
      for (const pod of outage.pods)
        await patchPods(world, [pod], '/status', {
          status: {
            conditions: setConditions('True', null, 'Ready', 'ContainersReady'),
            containerStatuses: pod.status?.containerStatuses,
          },
        });
      await patchPods(world, outage.pods, '', { metadata: { finalizers: null } });
    }
    Object.assign(model, { previous: null, hasWorked: false });
  };
  return toStep(title, run, ({ isDamaged, hasQuota }) => !isDamaged && !hasQuota);
}

async function loseNode(world: World, pods: readonly Pod[], severity: string) {
  await patchPods(world, pods, '', { metadata: { finalizers: ['test.windlass.dev/lost-node'] } });
  const conditions = setConditions('False', null, 'Ready');
  await patchPods(world, pods, '/status', { status: { conditions } });
  const text = await expectProblem(world, severity, 'NodeNotResponding');
  expect(text, 'check 8: only causes that were seen').toMatch(/its node \S+ is not responding/);
  expect(text, 'check 8: only causes that were seen').not.toMatch(/gate|probe|revision/);
}

const loseOne = toOutageStep('lose the node of one pod', async (world, { pods }) => {
  await loseNode(world, pods.slice(0, 1), pods.length === 1 ? 'critical' : 'warning');
  const { metadata, spec } = required(pods[0], 'a pod');
  const { stdout } = await windlass(world, `get pods ${world.name}`);
  expect(stdout).toMatch(new RegExp(`${metadata.name} .*NodeNotResponding .* ${spec?.nodeName} `));
  const { code, stderr } = await windlass(world, `logs ${world.name}`);
  expect(stderr).toContain(`its node ${spec?.nodeName} is not responding`);
  expect(code === 0).toBe(pods.some((pod) => pod.spec?.nodeName !== spec?.nodeName));
});

const recreate = toOutageStep(
  'lose all nodes, and restart with Recreate',
  async (world, outage) => {
    await patchSpec(world, { strategy: { type: 'Recreate', rollingUpdate: null } });
    await loseNode(world, outage.pods, 'critical');
    const { stderr } = await windlass(world, `restart ${world.name} --timeout 180s`);
    expect(stderr).toMatch(/StuckTerminating.*kubectl delete pod/);
    const text = await expectProblem(world, 'critical', 'StuckTerminating');
    expect(text, 'check 8: only causes that were seen').not.toContain('started with');
    await patchSpec(world, { strategy: outage.deployment.spec?.strategy });
  },
);

const pause = toOutageStep('pause, and lose all nodes', async (world, { pods }) => {
  await patchSpec(world, { paused: true });
  await loseNode(world, pods, 'critical');
  await patchSpec(world, { paused: false });
});

const restart = toOutageStep('lose all nodes, and restart elsewhere', async (world, { pods }) => {
  await loseNode(world, pods, 'critical');
  const { code, stderr } = await windlass(world, `restart ${world.name} --timeout 180s`);
  expect(`${code} ${stderr}`, 'check 4: no failure without a cause').toMatch(/^0 /);
});

const stall = toOutageStep('stall all pods, without any cause', async (world, { pods }) => {
  const conditions = setConditions('False', 'ContainersNotReady', 'Ready', 'ContainersReady');
  const state = { waiting: { reason: 'ContainerCreating' } };
  const containerStatuses = pods[0]?.status?.containerStatuses?.map((each) => ({
    ...each,
    ready: false,
    started: false,
    state,
  }));
  await patchPods(world, pods, '/status', { status: { conditions, containerStatuses } });
  await eventually(async () => (await readReported(world)).readyReplicas === 0, soon);
  await world.skipMinutes(world, 2);
  const text = await expectProblem(world, 'critical', 'WaitingForReplicas');
  expect(text, 'check 8: only causes that were seen').not.toMatch(/gate|probe|node|volume/);
});

export const outageSteps = [fc.constantFrom(loseOne, recreate, pause, restart, stall)];
