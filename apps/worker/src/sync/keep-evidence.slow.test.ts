import { isCrash } from '@windlass/deployment-model';
import type { DeploymentRecord } from '@windlass/deployment-store';
import type { KubeClient } from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { testSettings, type WorkerFixture, workerFixture } from '../testing/worker-fixture.ts';

vi.setConfig({ testTimeout: 200_000 });

const scope = { userId: 'ada' };
const crashing = {
  labels: { 'pod-crash-loop.stage.kwok.x-k8s.io': 'true' },
  // The simulated pod is ready for a moment before it crashes.
  minReadySeconds: 300,
};

let fixture: WorkerFixture;
beforeAll(async () => {
  fixture = await workerFixture();
});
afterAll(() => fixture?.close());

/** Without the worker's short deadline, which a busy machine could miss. */
const readPatiently: KubeClient['podLogs'] = ({ signal: _signal, ...options }) =>
  fixture.kube.podLogs({ ...options, deadlineMs: 60_000 });

function startWorker(podLogs: KubeClient['podLogs'], keepCrashLogs = true) {
  const settings = { ...testSettings, natsSubjectPrefix: fixture.prefix, keepCrashLogs };
  const stop = fixture.start({ settings, kube: { ...fixture.kube, podLogs } });
  onTestFinished(stop);
  return stop;
}

function waitForRow(name: string, isExpected: (row: DeploymentRecord) => boolean) {
  const check = async () => {
    await fixture.wakeSync(name);
    const row = await fixture.requests.getDeployment(scope, name);
    return row !== null && isExpected(row);
  };
  return eventually(check, { deadlineMs: 90_000 });
}

/** Scales to 0 at the first crash, long before that counts as Degraded. Returns the kept cause. */
async function crashAndStop(name: string) {
  await fixture.finished(await fixture.create(name, crashing));
  await waitForRow(name, ({ healthReason }) => isCrash(healthReason));
  const stopping = await fixture.change(name, 'SCALE', (spec) => ({ ...spec, replicas: 0 }));
  expect(await fixture.finished(stopping)).toMatchObject({ status: 'SUCCESS' });
  const { items } = await fixture.requests.listRevisions(scope, name, { limit: 2, after: null });
  expect(items[0]?.degraded).toBeNull();
  return items[1]?.degraded;
}

it('saves a crash before its pods go, and only the cause once logs are turned off', async () => {
  const stop = startWorker(readPatiently);
  expect(await crashAndStop('kept')).toMatchObject({ exitCode: 1, hasLog: true });
  const saved = await fixture.requests.findCrashLog(scope, 'kept');
  expect(saved?.lines).toMatchObject([{ text: expect.stringContaining('KWOK') }]);
  await stop();

  startWorker(readPatiently, false);
  await eventually(async () => (await fixture.requests.findCrashLog(scope, 'kept')) === null);
  expect(await crashAndStop('off')).toMatchObject({ exitCode: 1, hasLog: false });
});

it('saves why pods were not ready before a rollback, even in their grace period', async () => {
  startWorker(readPatiently);
  await fixture.finished(await fixture.create('early'));
  await waitForRow('early', ({ health }) => health === 'Healthy');
  const nodeSelector = { disk: 'none' };
  await fixture.finished(
    await fixture.change('early', 'UPDATE', (spec) => ({ ...spec, nodeSelector })),
  );
  await waitForRow('early', ({ healthReason }) => healthReason === 'Unschedulable');
  await fixture.finished(await fixture.change('early', 'ROLLBACK'));
  const { items } = await fixture.requests.listRevisions(scope, 'early', { limit: 2, after: null });
  expect(items[1]?.degraded).toMatchObject({ reason: 'Unschedulable', hasLog: false });
});
