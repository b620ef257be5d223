import { required } from '@windlass/base';
import { readPod } from '@windlass/deployment-model';
import type { DeploymentRecord } from '@windlass/deployment-store';
import { deployments } from '@windlass/kube';
import { encodeMessage, publish, subjects } from '@windlass/nats';
import { RelistWakeSchema } from '@windlass/proto/deployment/v1';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createWorkerMetrics } from '../metrics.ts';
import { type WorkerFixture, workerFixture } from '../testing/worker-fixture.ts';
import { syncPresent } from './handle-sync.ts';
import { createEvidenceKeeper } from './keep-evidence.ts';
import { createRecordedVersions } from './recorded-versions.ts';

/** The cluster's controllers and KWOK also handle the pods of other tests. */
const rolloutDeadlineMs = 45_000;
/** Each test waits for several states in a row. */
const timeout = 200_000;

let fixture: WorkerFixture;
let stopWorker: () => Promise<void>;

beforeAll(async () => {
  fixture = await workerFixture();
  stopWorker = fixture.start();
});
afterAll(async () => {
  await fixture?.close();
});

describe('the state of the cluster', { timeout }, () => {
  it('is copied to the row: a rollout becomes Healthy', async () => {
    await fixture.finished(await fixture.create('healthy', { replicas: 2 }));
    const row = await rowWhen('healthy', ({ health }) => health === 'Healthy');
    expect(row).toMatchObject({ readyReplicas: 2, updatedReplicas: 2, availableReplicas: 2 });
  });

  it('is known again as soon as a worker reads the cluster', async () => {
    await fixture.finished(await fixture.create('read-again'));
    await rowWhen('read-again', ({ unreadSince }) => unreadSince === null);
    // A running worker would renew the reading within a second.
    await stopWorker();
    await fixture.observed.recordReading(1);
    await eventually(async () =>
      expect((await findRow('read-again'))?.unreadSince).toBeInstanceOf(Date),
    );
    stopWorker = fixture.start();
    await eventually(async () => expect((await findRow('read-again'))?.unreadSince).toBeNull());
  });

  it('shows why pods crash', async () => {
    await fixture.finished(
      await fixture.create('crashing', {
        labels: { 'pod-crash-loop.stage.kwok.x-k8s.io': 'true' },
      }),
    );
    // Crashing pods count as Progressing for the first 30 seconds, and then as Degraded.
    const isCrashLooping = ({ healthReason }: DeploymentRecord) =>
      healthReason === 'CrashLoopBackOff';
    expect((await rowWhen('crashing', isCrashLooping)).health).toMatch(
      /^(?:Progressing|Degraded)$/,
    );
  });

  it("shows why an image can't be pulled", async () => {
    await fixture.finished(
      await fixture.create('no-image', {
        labels: { 'pod-image-pull-failure.stage.kwok.x-k8s.io': 'true' },
      }),
    );
    const isCrashLooping = ({ healthReason }: DeploymentRecord) =>
      healthReason === 'ImagePullBackOff';
    expect((await rowWhen('no-image', isCrashLooping)).readyReplicas).toBe(0);
  });

  it('shows a rollout whose pods never become ready as Progressing, then as Degraded', async () => {
    await fixture.finished(
      await fixture.create('never-ready', {
        labels: { 'pod-never-ready.stage.kwok.x-k8s.io': 'true' },
      }),
    );
    await rowWhen('never-ready', ({ health }) => health === 'Progressing');
    // Set only now. Otherwise, a busy machine could miss Progressing.
    await fixture.finished(
      await fixture.change('never-ready', 'UPDATE', (spec) => ({
        ...spec,
        progressDeadlineSeconds: 5,
      })),
    );
    const row = await rowWhen('never-ready', ({ health }) => health === 'Degraded');
    expect(row.healthReason).not.toBe('');
  });

  it('shows a paused rollout as Suspended', async () => {
    await fixture.finished(await fixture.create('held'));
    await fixture.finished(
      await fixture.change('held', 'PAUSE', (spec) => ({ ...spec, paused: true })),
    );
    const row = await rowWhen('held', ({ health }) => health === 'Suspended');
    expect(row.paused).toBe(true);
  });
});

describe('an outdated read', () => {
  it("doesn't reopen a finished revision", async () => {
    const request = await fixture.create('overtaken');
    await fixture.finished(request);
    const older = required(await fixture.find('overtaken'), 'the object');
    const scaled = await fixture.change('overtaken', 'SCALE', (spec) => ({ ...spec, replicas: 2 }));
    const finished = await fixture.finished(scaled);
    const { kube, observed, requests } = fixture;
    const log = createLog({ app: 'worker-test', level: 'error', format: 'text' });
    await syncPresent(
      {
        kube,
        store: observed,
        log,
        evidence: createEvidenceKeeper({ kube, store: observed, log, keepsLogs: false }),
        metrics: createWorkerMetrics(createMetrics('worker-test')),
        signal: AbortSignal.timeout(45_000),
        recorded: createRecordedVersions(),
        wakeActivity: () => undefined,
      },
      { namespace: fixture.namespace, identifier: 'overtaken', adopted: null },
      older,
    );
    const after = await requests.getRequest({ userId: 'ada' }, request.id);
    expect(after).toMatchObject({ status: 'SUCCESS', revision: finished.revision });
  });
});

describe('a deletion outside of Windlass', { timeout }, () => {
  it('sets the row to Missing', async () => {
    await fixture.finished(await fixture.create('by-hand'));
    await fixture.kube.delete(deployments, { namespace: fixture.namespace, name: 'by-hand' });
    const row = await rowWhen('by-hand', ({ health }) => health === 'Missing');
    expect(row.readyReplicas).toBe(0);
  });

  it('is found by a comparison if there was no event', async () => {
    await fixture.finished(await fixture.create('unseen'));
    await rowWhen('unseen', ({ health }) => health === 'Healthy');
    const { kube, namespace } = fixture;
    await kube.delete(
      deployments,
      { namespace, name: 'unseen' },
      { propagationPolicy: 'Background' },
    );
    await publish(fixture.bus, {
      subject: subjects.relist(fixture.prefix),
      id: 'relist-1',
      ...encodeMessage(RelistWakeSchema, {}),
    });
    await eventually(async () => (await findRow('unseen'))?.health === 'Missing', {
      deadlineMs: rolloutDeadlineMs,
    });
    expect(await fixture.find('unseen')).toBeNull();
  });
});

describe('a cluster that was created again or restored from a backup', () => {
  it('is synced, although its resource versions are lower than the recorded ones', async () => {
    await fixture.finished(await fixture.create('moved'));
    const row = await rowWhen('moved', ({ health }) => health === 'Healthy');
    const former = '999999999999999';
    await fixture.observed.recordObserved({
      ...row,
      installation: null,
      running: readPod({ spec: { containers: [{ name: 'app', image: row.image }] } }, ''),
      podHash: row.image,
      isSettled: true,
      resourceVersion: former,
      healthVersion: former,
      replicas: 7,
    });
    expect((await findRow('moved'))?.replicas).toBe(7);
    await publish(fixture.bus, {
      subject: subjects.relist(fixture.prefix),
      id: 'relist-2',
      ...encodeMessage(RelistWakeSchema, {}),
    });
    await eventually(async () => (await findRow('moved'))?.replicas === 1, {
      deadlineMs: rolloutDeadlineMs,
    });
  });
});

it('keeps the health up to date without a watcher', { timeout }, async () => {
  await fixture.finished(await fixture.create('unwatched', { replicas: 0 }));
  await rowWhen('unwatched', ({ health }) => health === 'Healthy');
  fixture.stopWatcher();
  await fixture.kube.delete(deployments, { namespace: fixture.namespace, name: 'unwatched' });
  await eventually(async () => expect((await findRow('unwatched'))?.health).toBe('Missing'), {
    deadlineMs: rolloutDeadlineMs,
  });
});

/** Sends wake-ups as the watcher would, until the row matches. */
async function rowWhen(
  name: string,
  predicate: (row: DeploymentRecord) => boolean,
): Promise<DeploymentRecord> {
  return eventually(
    async () => {
      await fixture.wakeSync(name);
      const row = await findRow(name);
      if (row === null || !predicate(row)) {
        throw new Error(`${name} is ${row?.health}: ${row?.healthReason} ${row?.healthMessage}`);
      }
      return row;
    },
    { deadlineMs: rolloutDeadlineMs },
  );
}

function findRow(name: string): Promise<DeploymentRecord | null> {
  return fixture.requests.getDeployment({ userId: 'ada' }, name);
}
