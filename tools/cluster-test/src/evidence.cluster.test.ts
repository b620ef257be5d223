/** A crash is still explained after a rollback has removed its pods. */
import { assert } from '@windlass/base';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { installApplicationTeam, shopImage } from './application-team.test-support.ts';
import { kubectl } from './cluster.ts';
import { connectAccount, createAccountToken, type Windlass } from './windlass.ts';

const namespace = 'evidence';
const inTeam = ['-n', namespace];
const slowly = { timeout: 120_000, interval: 3_000 };
const resources = { requests: { cpu: '20m', memory: '32Mi' }, limits: { memory: '32Mi' } };

let ada: Windlass;
let ken: Windlass;

installApplicationTeam(namespace);

beforeAll(async () => {
  [ada, ken] = await Promise.all([connectAccount('ada'), connectAccount('ken')]);
});

afterAll(async () => {
  const names = ['web', 'quick', 'hungry', 'deaf', 'first', 'written', 'copied', 'migrated'];
  await Promise.all(names.map((name) => ada.run('delete', name, '--yes', ...inTeam)));
});

const shell = (script: string) => ({ command: ['sh', '-c', script] });
const read = (...args: string[]) => ken.succeed(...args, ...inTeam);

function apply(deployment: string, fields: object, ...args: string[]) {
  const idle = { image: shopImage, resources, ...shell('exec sleep 3600') };
  const timing = { terminationGracePeriodSeconds: 1, minReadySeconds: 5 };
  return ada.apply({ deployment, ...idle, ...timing, ...fields }, ...inTeam, ...args);
}

async function listPods(name: string): Promise<string[]> {
  const table = await kubectl(...inTeam, 'get', 'pods');
  return table.split('\n').filter((row) => row.startsWith(`${name}-`));
}

/** The responses about a deployment that anybody in its team can poll without an audit entry. */
async function readUnaudited(name: string): Promise<string> {
  const id = `${name}.${namespace}`;
  const parts = ['', '/pods', '/events', '/runs', '/history'];
  const paths = [...parts.map((part) => `deployments/${id}${part}`), `why/${id}`, 'overview'];
  const headers = { authorization: `Bearer ${await createAccountToken('ken')}` };
  let text = '';
  for (const path of paths) {
    const response = await fetch(`${ken.url}/api/v1/${path}`, { headers });
    assert(response.ok, `${path} can be read`);
    text += await response.text();
  }
  return text;
}

async function isInDump(text: string, ...options: string[]): Promise<boolean> {
  const dump = ['pg_dump', '-Uwindlass', '--data-only', ...options, 'windlass'];
  return (await kubectl('-n', 'windlass', 'exec', 'postgres-0', '--', ...dump)).includes(text);
}

describe('the evidence', { concurrent: true, timeout: 400_000 }, () => {
  it('survives --rollback-on-failure, but not the deletion', async ({ expect }) => {
    expect(await apply('web', {})).toMatchObject({ exitCode: 0 });
    // The shell computes the password, so that it isn't in the spec.
    const script = String.raw`echo starting; printf '\033[31mwrong\000 hunter%s\n' $((40 + 2)); exit 3`;
    const broken = { ...shell(script), terminationMessagePolicy: 'FallbackToLogsOnError' };
    const { stderr } = await apply('web', broken, '--rollback-on-failure');
    expect(stderr).toContain('was rolled back');
    await expect.poll(() => listPods('web'), slowly).toHaveLength(1);

    expect(await read('logs', 'web', '-p')).toBe('starting\nwrong hunter42\n');
    const why = await read('why', 'web');
    expect(why).toMatch(/Healthy.*was degraded.*exit code 3.*logs web --revision \d/s);
    const revision = /--revision (\d+)/.exec(why)?.[1] ?? '';
    expect(await read('get', 'revision', 'web', revision)).toMatch(/ degraded .*exit code 3/);
    expect(await read('logs', 'web', '--revision', revision, '--tail=1')).toBe('wrong hunter42\n');
    expect(await isInDump('hunter42')).toBe(true);
    expect(await isInDump('hunter42', '--exclude-table-data=crash_logs')).toBe(false);

    await ada.succeed('delete', 'web', '--yes', ...inTeam);
    expect(await isInDump('hunter42')).toBe(false);
  });

  it('survives a rollback at the first exit of an init container', async ({ expect }) => {
    expect(await apply('quick', {})).toMatchObject({ exitCode: 0 });
    const script = 'echo checking; echo no licence > /dev/termination-log; exit 2';
    const initContainers = [{ name: 'check', image: shopImage, resources, ...shell(script) }];
    await apply('quick', { initContainers }, '--no-wait');
    await expect
      .poll(async () => (await listPods('quick')).join(), slowly)
      .toMatch(/Init:(Error|CrashLoopBackOff)/);
    await ken.succeed('rollback', 'quick', '--yes', ...inTeam);
    await expect.poll(() => listPods('quick'), slowly).toHaveLength(1);

    expect(await read('why', 'quick')).toMatch(/container check .*exit code 2/);
    expect(await read('logs', 'quick', '-p')).toBe('checking\nno licence\n');
  });

  it('names a sidecar that ran out of memory', async ({ expect }) => {
    expect(await apply('hungry', {})).toMatchObject({ exitCode: 0 });
    const script = 'echo filling; exec tail /dev/zero';
    const containers = [{ name: 'cache', image: shopImage, resources, ...shell(script) }];
    await apply('hungry', { containers }, '--rollback-on-failure');
    await expect.poll(() => listPods('hungry'), slowly).toHaveLength(1);

    expect(await read('why', 'hungry')).toMatch(/container cache .*exit code 137/);
    expect(await read('logs', 'hungry', '-p')).toBe('filling\n');
  });

  it('explains pods that never listen, after an early rollback', async ({ expect }) => {
    expect(await apply('deaf', {})).toMatchObject({ exitCode: 0 });
    const readinessProbe = { tcpSocket: { port: 8080 }, periodSeconds: 1 };
    const deaf = { ...shell('echo waiting for nothing; exec sleep 3600'), readinessProbe };
    await apply('deaf', deaf, '--no-wait');
    await expect.poll(() => read('why', 'deaf'), slowly).toContain('connection refused');
    await ken.succeed('rollback', 'deaf', '--yes', ...inTeam);
    await expect.poll(() => listPods('deaf'), slowly).toHaveLength(1);

    const why = await read('why', 'deaf');
    expect(why).toMatch(/was degraded.*running but not ready.*connection refused/s);
    const revision = /--revision (\d+)/.exec(why)?.[1] ?? '';
    expect(await read('logs', 'deaf', '--revision', revision)).toBe('waiting for nothing\n');
  });

  // The shell computes the message, so that it isn't in the spec.
  const writes = shell('echo starting; echo secret$((6 * 9)) > /dev/termination-log; exit 3');
  const prints = shell('echo starting; echo secret$((6 * 9)); exit 3');
  it.for([
    ['written', writes],
    ['copied', { ...prints, terminationMessagePolicy: 'FallbackToLogsOnError' }],
    ['migrated', { release: writes }],
  ] as const)(
    'has a termination message only in the audited log: %s',
    async ([name, fields], { expect }) => {
      expect(await apply(name, {})).toMatchObject({ exitCode: 0 });
      expect(await apply(name, fields)).toMatchObject({ exitCode: 1 });
      expect(await readUnaudited(name)).not.toContain('secret54');

      const [release] = JSON.parse(await read('get', 'runs', name, '--output=json')).items;
      const source = release ? `--run=${release.name}` : '--previous';
      await expect.poll(() => read('logs', name, source), slowly).toBe('starting\nsecret54\n');
      const trail = await read('get', 'audit', name);
      expect(trail).toMatch(/ken +deployment.logs .* accepted/);
      expect(trail).not.toContain('secret54');
    },
  );

  it('includes a row for a first release that runs, and then fails', async ({ expect }) => {
    await apply('first', { release: shell('sleep 30; exit 4') }, '--no-wait');
    const list = () => read('get', 'deployments');
    await expect.poll(list, slowly).toMatch(/^first .* progressing .*first release is running/m);
    await expect.poll(list, slowly).toMatch(/^first .* degraded .*exited with code 4/m);
  });
});
