/** Two lock regions serve clients while their pods are evicted, upgraded, added and removed. */
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { eventually, freePorts, shellExamples, succeed } from '@windlass/testkit';
import { beforeAll, expect, it } from 'vitest';
import { type ClientPod, createClientPod } from './client-pod.ts';
import type { LockLoad } from './clients/lock-load.ts';
import { kubectl, podTimeout } from './cluster.ts';
import { installSinglePod, installTables, runDocumented } from './install.ts';
import { connectWindlass, type Windlass } from './windlass.ts';

const [east, west] = ['lockmgr-us-east', 'lockmgr-us-west'];
const runbook = 'docs/runbooks/lock-members.md';
/**
 * The target is for restarts. While members change, the suite also starts many processes, and a
 * client may give up on a node after 800 ms without a response.
 */
const gapMsMax = {
  eviction: 1_000,
  upgrade: 1_000,
  growth: 2_000,
  'lost volume': 2_000,
  shrinking: 2_000,
};
const pollMs = 500;

let pod: ClientPod;
let windlass: Windlass;

beforeAll(async () => {
  const installLocks = async () => {
    // The cluster may have only one node.
    const shared = ['--set=settings.ALLOW_SHARED_KUBERNETES_NODE=true'];
    await runDocumented('docs/reference/installation.md', 'install_region()', {
      helm: { [east]: shared, [west]: shared },
    });
    await runDocumented('docs/reference/installation.md', 'lockmgr-regions');
    await Promise.all([east, west].map(rolledOut));
  };
  const installApi = async () => {
    await installTables();
    await installSinglePod(`--set=settings.LOCKS_ADDRESS=lockmgr.${east}:9090`);
  };
  [pod] = await Promise.all([createClientPod('locks'), installLocks(), installApi()]);
  windlass = await connectWindlass();
  await expectNodes(3);
});

it('grants locks while the pods are evicted as fast as the budget allows', async () => {
  await expectGrantsDuring('eviction', async () => {
    for (const namespace of [east, west]) {
      // When the last one stops, both others have just been replaced.
      for (const index of [0, 1, 2]) await evict(namespace, `lockmgr-${index}`);
      await allReady(namespace, 3);
    }
  });
});

it('serves new clients before and after the new nodes are added', async () => {
  await expectGrantsDuring('growth', async () => {
    await runDocumented(runbook, 'replicaCount=5', { replace: { $NS: east } });
    // The API connects again, maybe to a node that isn't a member.
    await kubectl('-n', 'windlass', 'rollout', 'restart', 'deployment/windlass');
    await expectNewClients();
    await kubectl('-n', 'windlass', 'rollout', 'status', 'deployment/windlass', podTimeout);
    await expectNodes(3);

    await runWithCall('docs/locks/add-region.md', 'eu/lockmgr-0', {
      'eu/lockmgr-0 eu/lockmgr-1 eu/lockmgr-2': 'us-east/lockmgr-3',
    });
    await poll(async () => {
      expect((await windlass.run('status')).stdout).toMatch(
        /lockmgr-3: Membership change is incomplete/,
      );
    });
    await runWithCall(runbook, 'call AddMember');
    await expectNodes(5);
    await expectNewClients();
  });
});

it("upgrades five nodes within Helm's timeout", async () => {
  const replace = { $NS: east, 'replicaCount=5': 'settings.LOG_LEVEL=info' };
  await expectGrantsDuring('upgrade', () => runDocumented(runbook, 'replicaCount=5', { replace }));
});

it('replaces a node that has lost its volume, in both groups', async () => {
  await expectGrantsDuring('lost volume', async () => {
    await runDocumented(runbook, 'pvc/data-lockmgr-1', { replace: { $NS: east } });
    await allReady(east, 5);
    await expectNodes(5);
  });
});

it('shrinks to three nodes', async () => {
  await expectGrantsDuring('shrinking', () => runWithCall(runbook, 'call RemoveMember'));
  await expectNodes(3);
});

it('starts again after all pods of both regions were stopped', async () => {
  await Promise.all(
    [east, west].map(async (namespace) => {
      await kubectl('-n', namespace, 'delete', 'pods', '--all');
      await allReady(namespace, 3);
    }),
  );
  await expectNewClients();
});

/** Clients in both regions get their locks all the time. */
async function expectGrantsDuring(
  name: keyof typeof gapMsMax,
  work: () => Promise<unknown>,
): Promise<void> {
  const clients = await Promise.all([east, west].map((namespace) => startClients(namespace, 1)));
  const finish = () => Promise.all(clients.map((client) => client.finish()));
  const startedMs = performance.now();
  const outcome = await work().then(
    () => null,
    (error: unknown) => error,
  );
  const loads = await finish();
  const [regional = 0, global = 0] = (['regional', 'global'] as const).map((scope) =>
    Math.max(...loads.map(({ gapMs }) => gapMs[scope])),
  );
  const seconds = Math.round((performance.now() - startedMs) / 1_000);
  console.log(`${name}: ${seconds} s, largest gap: REGIONAL ${regional} ms, GLOBAL ${global} ms`);
  if (outcome !== null) throw outcome;
  expect(loads.flatMap(({ failures }) => failures)).toEqual([]);
  expect(Math.max(regional, global)).toBeLessThanOrEqual(gapMsMax[name]);
}

function startClients(namespace: string, count: number) {
  return pod.start<LockLoad>('lock-load', `lockmgr.${namespace}.svc:9090`, String(count));
}

/** Starts enough clients to reach every pod. */
async function expectNewClients(): Promise<void> {
  const clients = await startClients(east, 8);
  expect((await clients.finish()).failures).toEqual([]);
}

/** Slower than `eventually`, so that the commands don't take the CPU from the nodes. */
async function poll(attempt: () => Promise<void>): Promise<void> {
  await eventually(() => sleep(pollMs).then(attempt), { deadlineMs: 120_000 });
}

/** Retries while the PodDisruptionBudget forbids it. */
async function evict(namespace: string, name: string): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction`;
  const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
  const create = () => succeed('kubectl', ['create', '--raw', path, '--filename=-'], { input });
  await poll(async () => {
    await create();
  });
}

function rolledOut(namespace: string): Promise<string> {
  return kubectl('-n', namespace, 'rollout', 'status', 'statefulset/lockmgr', podTimeout);
}

/** Also waits for pods that are still terminating. */
async function allReady(namespace: string, count: number): Promise<void> {
  await poll(async () => {
    const pods = await kubectl('-n', namespace, 'get', 'pods', '--no-headers');
    expect(pods.match(/1\/1 +Running/g)).toHaveLength(count);
  });
}

/** Waits until both groups have this number of voters in the east, and `status` agrees. */
async function expectNodes(count: number): Promise<void> {
  const readVoters = async (scope: string) => {
    const response = await fetch(`${windlass.url}/api/v1/locks/cluster?scope=${scope}`, {
      headers: { 'x-user-id': 'admin' },
    });
    const { nodes }: { nodes: { isVoter: boolean; state: string }[] } = JSON.parse(
      await response.text(),
    );
    return nodes.map(({ isVoter, state }) => isVoter && state !== 'lost');
  };
  await poll(async () => {
    expect(await readVoters('REGIONAL')).toEqual(Array(count).fill(true));
    expect(await readVoters('GLOBAL')).toEqual(Array(count + 3).fill(true));
    expect((await windlass.run('status')).stdout).toContain('No issues found');
  });
}

/** Runs an example after the runbook's first one, which forwards a port and defines `call`. */
async function runWithCall(
  document: string,
  text: string,
  replace: Readonly<Record<string, string>> = {},
): Promise<void> {
  const [port] = await freePorts(1);
  const first = required(shellExamples(runbook)[0], 'the first example');
  await runDocumented(document, text, {
    replace: {
      'charts=oci:': `trap 'kill $! 2>/dev/null || true' EXIT\n${first}\ncharts=oci:`,
      '19090:9090': `${port}:9090`,
      '127.0.0.1:19090': `127.0.0.1:${port}`,
      ...replace,
    },
  });
}
