/**
 * One team sends 1,000 changes, holds all the waits that it can, and leaves responses unread.
 * Meanwhile, another team makes one change after the other. Only the quota is turned off.
 * Unlike the other benchmarks, this one fails if it misses a target.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { eventually, freePorts } from '@windlass/testkit';
import {
  createLargeDeployments,
  findLargePage,
  holdWaits,
  largeDeployments,
  leaveResponsesUnread,
  sendChanges,
} from '../fairness/noise.ts';
import { countDeployments, createTeams, deploy, quietMember } from '../fairness/teams.ts';
import { untilSucceeded } from '../parts/burst.ts';
import { repository } from '../parts/image.ts';
import { readMetric } from '../parts/metrics.ts';
import { type Platform, startPlatform } from '../parts/platform.ts';
import { processMemory } from '../parts/process-usage.ts';
import { printResult } from '../parts/report.ts';

const changes = 1_000;
const changeMsMax = 2_000;
/** Kubernetes' default timeout. */
const probeMsMax = 1_000;
/** More than one user gets. */
const waitsMin = 251;
const pauseMs = 100;

export async function benchFairness(): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const platform = stack.use(await startPlatform());
  const kube = stack.adopt(await createTeams(platform.kubeconfigPath), (client) => client.close());
  await platform.startApp('worker');
  await platform.startApp('watcher');
  const limitMebibytes = readMemoryLimit();
  const [probesPort] = await freePorts(1);
  const probesUrl = `http://127.0.0.1:${probesPort}`;
  // In a container, Node.js limits its heap to half of the memory.
  const { url, pid } = await platform.startApp('api', {
    QUOTA_DEPLOYMENTS_MAX: '0',
    PROBES_PORT: String(probesPort),
    NODE_OPTIONS: `--max-old-space-size=${limitMebibytes / 2}`,
  });
  await platform.stopControllers();
  // The API needs a few seconds to learn about the teams.
  await eventually(() => deploy(url, quietMember, { identifier: 'first.quiet' }));

  const noise = makeNoise(platform, url, await createLargeDeployments(url));
  const [held, changesMs, livenessMs, readinessMs, connectionsMs] = await Promise.all([
    noise,
    repeatDuring(noise, (index) => deploy(url, quietMember, { identifier: `web-${index}.quiet` })),
    repeatDuring(noise, () => probe(`${probesUrl}/health`)),
    repeatDuring(noise, () => probe(`${probesUrl}/ready`)),
    repeatDuring(noise, () => probe(`${url}/health`)),
  ]);
  const changeMs = Math.max(...changesMs);
  const probeMs = Math.max(...livenessMs, ...readinessMs);
  const mebibytes = processMemory(pid).highestMebibytes;
  const results = {
    'change-ms': changeMs,
    'probe-ms': probeMs,
    'connection-ms': Math.max(...connectionsMs),
    mebibytes,
    ...held,
  };
  for (const [name, ours] of Object.entries(results))
    printResult({ name: `fairness.${name}`, ours, peer: null });

  check(
    (await countDeployments(kube, 'noisy')) === changes + largeDeployments,
    'the noisy team lacks Deployments',
  );
  check(
    (await countDeployments(kube, 'quiet')) === changesMs.length + 1,
    'the quiet team lacks Deployments',
  );
  check(held.waits >= waitsMin && held.unread > 0, 'the noisy team held too few requests');
  check(changeMs <= changeMsMax, `a change took more than ${changeMsMax} ms`);
  check(probeMs <= probeMsMax, `a probe took more than ${probeMsMax} ms`);
  check(mebibytes < limitMebibytes, `the API exceeded ${limitMebibytes} MiB`);
}

/** Resolves when all changes have succeeded, with the requests that the API still holds then. */
async function makeNoise({ database }: Platform, url: string, requestId: string) {
  await using connections = new AsyncDisposableStack();
  const pagePath = await findLargePage(url);
  const countWaits = await holdWaits(connections, url, requestId);
  leaveResponsesUnread(connections, url, pagePath);
  await sendChanges(url, changes);
  await untilSucceeded(database, 'burst', changes);
  const requests = await readMetric(url, 'windlass_http_requests_in_flight');
  // The quiet team, the three probes and this read have at most one request each.
  return { waits: countWaits(), unread: requests - countWaits() - 5 };
}

/** Returns the milliseconds of each call. */
async function repeatDuring(
  noise: Promise<unknown>,
  call: (index: number) => Promise<unknown>,
): Promise<readonly number[]> {
  const ended = Promise.allSettled([noise]).then(() => true);
  const timesMs: number[] = [];
  do {
    const startedMs = performance.now();
    await call(timesMs.length);
    timesMs.push(performance.now() - startedMs);
  } while (!(await Promise.race([ended, sleep(pauseMs, false)])));
  return timesMs;
}

/** Like the kubelet, this closes its connection, so the next probe must open a new one. */
async function probe(url: string): Promise<void> {
  const response = await fetch(url, { headers: { connection: 'close' } });
  check(response.ok, `${url} responded with ${await response.text()}`);
}

/** In MiB. */
function readMemoryLimit(): number {
  const values = readFileSync(join(repository, 'deploy/charts/api/values.yaml'), 'utf8');
  return Number(required(/limits: \{ memory: (\d+)Mi/.exec(values)?.[1], "the API's memory limit"));
}

function check(isMet: boolean, failure: string): void {
  if (!isMet) throw new Error(failure);
}
