/**
 * One team sends 1,000 changes, holds all the waits that it can, and leaves responses unread.
 * Meanwhile, another team makes one change after the other. Only the quota is turned off.
 * Unlike the other benchmarks, this one fails if it misses a target.
 * The part `locks` is in ../fairness/lock-connections.ts.
 */
import { readFileSync } from 'node:fs';
import { Agent, get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { eventually, freePorts } from '@windlass/testkit';
import { benchLockConnections } from '../fairness/lock-connections.ts';
import {
  createLargeDeployments,
  findLargePage,
  holdWaits,
  largeDeployments,
  leaveResponsesUnread,
  sendChanges,
} from '../fairness/noise.ts';
import { countDeployments, createTeams, deploy, quietMember } from '../fairness/teams.ts';
import { readBenchOptions } from '../parts/bench-options.ts';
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

export async function benchFairness(argv: readonly string[]): Promise<void> {
  const { parts } = readBenchOptions(argv, ['locks', 'api'], {});
  if (parts.includes('locks')) await benchLockConnections();
  if (parts.includes('api')) await benchApi();
}

async function benchApi(): Promise<void> {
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
  const old = stack.adopt(new Agent({ keepAlive: true }), (agent) => agent.destroy());
  await probe(`${url}/health`, old);

  const noise = makeNoise(platform, url, await createLargeDeployments(url));
  const [held, changesMs, livenessMs, readinessMs, onNewMs, onOldMs] = await Promise.all([
    noise,
    repeatDuring(noise, (index) => deploy(url, quietMember, { identifier: `web-${index}.quiet` })),
    repeatDuring(noise, () => probe(`${probesUrl}/health`)),
    repeatDuring(noise, () => probe(`${probesUrl}/ready`)),
    repeatDuring(noise, () => probe(`${url}/health`)),
    repeatDuring(noise, () => probe(`${url}/health`, old)),
  ]);
  const changeMs = Math.max(...changesMs);
  const probeMs = Math.max(...livenessMs, ...readinessMs);
  const mebibytes = processMemory(pid).highestMebibytes;
  const results = {
    'change-ms': changeMs,
    'probe-ms': probeMs,
    mebibytes,
    ...held,
  };
  for (const [name, ours] of Object.entries(results))
    printResult({ name: `fairness.${name}`, ours, peer: null });
  printResult({
    name: 'fairness.connection-ms',
    ours: Math.max(...onNewMs),
    peer: Math.max(...onOldMs),
  });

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
  // The quiet team, the four probes and this read have at most one request each.
  return { waits: countWaits(), unread: requests - countWaits() - 6 };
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

/** Without an agent, this opens a new connection, as the kubelet does. */
async function probe(url: string, agent: Agent | false = false): Promise<void> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, { agent }, resolve).on('error', reject);
  });
  const body = await text(response);
  check(response.statusCode === 200, `${url} responded with ${body}`);
}

/** In MiB. */
function readMemoryLimit(): number {
  const values = readFileSync(join(repository, 'deploy/charts/api/values.yaml'), 'utf8');
  return Number(required(/limits: \{ memory: (\d+)Mi/.exec(values)?.[1], "the API's memory limit"));
}

function check(isMet: boolean, failure: string): void {
  if (!isMet) throw new Error(failure);
}
