/**
 * Two teams share a lock manager, with tokens from the kubelet. The tests build on each other, and
 * run while the first tokens of the teams' pods get old.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@windlass/testkit';
import { beforeAll, expect, it } from 'vitest';
import { type ClientPod, createClientPod, lockTokenFile } from './client-pod.ts';
import type { LockLoad, LockLoadOptions } from './clients/lock-load.ts';
import type { LockProbe } from './clients/lock-probe.ts';
import { kubectl, podTimeout } from './cluster.ts';
import { installSinglePod, installTables, runDocumented } from './install.ts';
import { connectMember, createTeamNamespace } from './teams.test-support.ts';
import { connectWindlass } from './windlass.ts';

type Team = { readonly namespace: string; readonly pod: ClientPod; readonly expiresAtMs: number };

const release = 'lockmgr-us-east';
const address = `lockmgr.${release}.svc:9090`;
/** For the difference between the clocks, and for streams to end. */
const expiryMarginMs = 10_000;

let shop: Team;
let blog: Team;
/** They run from before client authentication is turned on until the last test. */
let oldClients: readonly Awaited<ReturnType<typeof startClient>>[];

beforeAll(async () => {
  [shop, blog] = await Promise.all([
    createTeam('shop-prod'),
    createTeam('blog-prod'),
    installLocks(),
    installTables(),
  ]);
  await installSinglePod(
    // So the forwarded port reaches the reconciler's leader.
    '--set=replicas=1',
    `--set=settings.LOCKS_ADDRESS=${address},settings.LOCKMGR_ADDRESS=${address}`,
  );
  oldClients = await Promise.all([shop, blog].map(startClient));
});

it('only logs a missing token and a foreign key in audit mode', async () => {
  await upgradeUnderLoad('audit');
  expect(await probe(shop, 'shop-prod/report', '')).toEqual(always('ok'));
  expect(await probe(blog, 'shop-prod/report')).toEqual(always('ok'));

  const nodes = `--selector=app.kubernetes.io/instance=${release}`;
  const violations: { reason: string; identity?: string; key?: string }[] = (
    await kubectl('-n', release, 'logs', nodes, '--tail=-1')
  )
    .split('\n')
    .filter((line) => line.includes('client_violation'))
    .map((line) => JSON.parse(line));
  const withoutToken = { reason: 'token', address: expect.stringContaining(shop.pod.ip) };
  expect(violations).toContainEqual(expect.objectContaining(withoutToken));
  const foreign = violations.filter(({ reason }) => reason === 'key');
  expect(new Set(foreign.map(({ identity, key }) => `${identity} ${key}`))).toEqual(
    new Set(['system:serviceaccount:blog-prod:default shop-prod/report']),
  );
});

it('denies both in enforce mode, and allows a team its own keys', async () => {
  await upgradeUnderLoad('enforce');
  expect(await probe(shop, 'shop-prod/report', '')).toEqual(always('PermissionDenied'));
  expect(await probe(blog, 'shop-prod/report')).toEqual(always('PermissionDenied'));
  expect(await probe(shop, 'shop-prod/report')).toEqual(always('ok'));
});

it('elects a reconciler, and shows each user the right locks, without further setup', async () => {
  // New sessions, because those from before client authentication may have no identity.
  const clients = await Promise.all([shop, blog].map(startClient));
  await kubectl('-n', 'windlass', 'delete', 'pods', '--selector=app.kubernetes.io/name=windlass');
  await kubectl('-n', 'windlass', 'rollout', 'status', 'deployment/windlass', podTimeout);
  const admin = await connectWindlass();
  await eventually(async () => {
    const metrics = await (await fetch(`${admin.url}/metrics`)).text();
    expect(metrics).toMatch(/^windlass_reconciler_leads\S* 1$/m);
  });
  const all = await admin.succeed('get', 'locks');
  for (const account of ['windlass', 'shop-prod/default', 'blog-prod/default']) {
    expect(all).toContain(`(${account})`);
  }

  const own = await (await connectMember('shop-prod')).succeed('get', 'locks');
  expect(own).toContain('shop-prod/');
  expect(own).not.toMatch(/blog|reconciler/);
  for (const client of clients) expect((await client.finish()).failures).toEqual([]);
});

it('keeps locks and their fencing tokens when the first tokens expire', async () => {
  const waitMs = Math.max(shop.expiresAtMs, blog.expiresAtMs) + expiryMarginMs - Date.now();
  await sleep(Math.max(0, waitMs));
  const loads = await Promise.all(oldClients.map((client) => client.finish()));
  console.log(`largest gaps: ${loads.map(({ gapMs }) => gapMs.regional).join(' and ')} ms`);
  expect(loads.flatMap(({ failures }) => failures)).toEqual([]);
});

async function createTeam(namespace: string): Promise<Team> {
  await createTeamNamespace(namespace);
  const pod = await createClientPod('client', namespace);
  const token = await kubectl('-n', namespace, 'exec', 'client', '--', 'cat', lockTokenFile);
  const claims = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString();
  return { namespace, pod, expiresAtMs: JSON.parse(claims).exp * 1_000 };
}

/** One region. Also upgrades. */
async function installLocks(...args: readonly string[]): Promise<void> {
  await runDocumented('docs/reference/installation.md', 'install_region()', {
    replace: { 'install_region us-west us-east': '' },
    helm: { [release]: ['--set=region.peers=null', ...args] },
  });
  await kubectl('-n', release, 'rollout', 'status', 'statefulset/lockmgr', podTimeout);
}

/** A client keeps its lock during the upgrade, and gets all others that it requests. */
async function upgradeUnderLoad(mode: 'audit' | 'enforce'): Promise<void> {
  const client = await startClient(blog);
  await installLocks(`--set=clientAuth.enabled=true,clientAuth.mode=${mode}`);
  const { failures, gapMs } = await client.finish();
  console.log(`upgrade to ${mode}, largest gap: ${gapMs.regional} ms`);
  expect(failures).toEqual([]);
}

function startClient({ namespace, pod }: Team) {
  const options: LockLoadOptions = {
    scopes: ['regional'],
    prefix: `${namespace}/`,
    tokenFile: lockTokenFile,
    pauseMs: 250,
  };
  return pod.start<LockLoad>('lock-load', address, '1', JSON.stringify(options));
}

async function probe({ pod }: Team, key: string, tokenFile = lockTokenFile): Promise<LockProbe> {
  return (await pod.start<LockProbe>('lock-probe', address, key, tokenFile)).finish();
}

function always(outcome: string): LockProbe {
  return { take: outcome, get: outcome, list: outcome, observe: outcome, watch: outcome };
}
