/** Runs docs/runbooks/backup-and-restore.md: Windlass's own database is restored, and then lost. */
import { join } from 'node:path';
import { eventually, temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { kubectl } from './cluster.ts';
import { installSinglePod, installTables, runDocumented } from './install.ts';
import { images, root } from './settings.ts';
import { connectWindlass, type Windlass } from './windlass.ts';

const folder = temporaryFolder();
const longWait = { deadlineMs: 60_000 };
/** The old image never runs, so the suite needs no second one. */
const old = { deployment: 'web', image: images.busybox, replicas: 0 };
const web = { ...old, image: images.nginx, replicas: 1, service: { ports: [{ port: 80 }] } };
let admin: Windlass;
let alice: Windlass;

beforeAll(async () => {
  await installTables();
  await installSinglePod();
  [admin, alice] = await Promise.all([connectWindlass(), connectWindlass('windlass', 'alice')]);
});
afterAll(() => folder.remove());

function runbook(text: string, installation = ''): Promise<string> {
  const cli = `WINDLASS_URL=${admin.url} WINDLASS_USER=admin ${join(root, 'tools/bin/windlass')}`;
  const replace = {
    'windlass.dump': join(folder.path, 'windlass.dump'),
    '7c9e6679-7425-40de-944b-e07fc1f90ae7': installation,
    'windlass takeover': `${cli} takeover`,
  };
  return runDocumented('docs/runbooks/backup-and-restore.md', text, { replace });
}

const migrate = () => runbook('helm upgrade');
const get = (...args: readonly string[]) => kubectl('-n', 'default', 'get', ...args);
const podsAndServices = () => get('pods,services', '--output=jsonpath={.items[*].metadata.uid}');

async function applyAsAlice(document: object): Promise<string> {
  const result = await alice.apply(document);
  expect(result).toEqual({ ...result, exitCode: 0 });
  return result.stdout;
}

/** Waits until `status` lists these Deployments, and returns the installation that it names. */
function findUnknown(names: string): Promise<string> {
  return eventually(async () => {
    const { stdout } = await admin.run('status');
    expect(stdout).toContain(names);
    return /windlass takeover ([\w-]+)/.exec(stdout)?.[1] ?? '';
  }, longWait);
}

it('keeps the cluster state after a restore, and reports it', async () => {
  await applyAsAlice(old);
  await runbook('pg_dump');
  await applyAsAlice(web);
  await applyAsAlice({ deployment: 'later', image: images.nginx });
  const before = await podsAndServices();

  await runbook('pg_restore');
  await migrate();
  expect.soft(await alice.succeed('export', 'web')).toContain(images.nginx);
  expect.soft((await admin.run('status')).stdout).toContain('Updated: deployment web');
  await alice.succeed('scale', 'web', '1');
  expect(await podsAndServices()).toBe(before);

  await runbook('takeover', await findUnknown('default/later'));
  expect(await applyAsAlice({ deployment: 'later', image: images.nginx })).toContain('unchanged');
  expect(await podsAndServices()).toBe(before);

  await alice.succeed('deploy', 'web', '--image', old.image, '--no-wait');
  const image = '--output=jsonpath={.spec.template.spec.containers[0].image}';
  await eventually(async () => expect(await get('deployment/web', image)).toBe(old.image));
});

it('takes over the deployments of a lost installation, and restarts no pod', async () => {
  await applyAsAlice(web);
  await eventually(async () => {
    expect((await get('pods', '--output=name')).trim().split('\n')).toHaveLength(2);
  }, longWait);
  const before = await podsAndServices();
  const drop = ['dropdb', '-U', 'windlass', '--force', 'windlass'];
  await kubectl('-n', 'dep-manager', 'exec', 'postgres-0', '--', ...drop);

  await runbook('createdb -U windlass windlass\n');
  await migrate();
  const message = await eventually(async () => {
    const { stderr } = await admin.run('adopt', 'default/web');
    expect(stderr).toContain('another installation');
    return stderr;
  }, longWait);
  expect(message).toContain('windlass takeover');
  await runbook('takeover', await findUnknown('default/later, default/web'));

  expect(await admin.succeed('status')).toContain('No issues found');
  expect(await applyAsAlice(web)).toContain('unchanged');
  await alice.succeed('scale', 'web', '1');
  expect(await podsAndServices()).toBe(before);
});
