/** A file is one release: what `apply` promises, against a real single pod and cluster. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createEndToEnd, type EndToEndPod } from '../../testing/end-to-end.ts';
import { start as startProcess } from '../../testing/stand-in.ts';
import { findSuggestions } from '../../testing/suggestions.ts';

const { folder, env, start, stop, windlass, failing, kubectl } = createEndToEnd();
const patiently = { deadlineMs: 120_000 };
let pod: EndToEndPod;

beforeAll(async () => {
  pod = await start({ QUOTA_DEPLOYMENTS_MAX: '0' });
}, 300_000);
afterAll(stop);

type Item = { readonly deployment: string; readonly [field: string]: unknown };

const item = (deployment: string, tag: number | string, more: object = {}): Item => ({
  deployment,
  image: `app:${tag}`,
  ...more,
});
const release = (script: string) => ({ release: { command: ['sh', '-c', script] } });
/** Its pods never start, and the rollout doesn't give up. */
const unscheduled = { nodeSelector: { pool: 'none' } };
const apply = (items: readonly Item[], flags = '') =>
  failing(`apply -f -${flags}`, JSON.stringify({ items }));

function write(path: string, items: readonly Item[]): string {
  const file = join(folder.path, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ items }));
  return file;
}

/** What the cluster has, such as `web=1`, for the deployments that start with `prefix-`. */
async function listTags(prefix: string): Promise<string[]> {
  const template = '{range .items[*]}{.metadata.name}={..containers[0].image}{"\\n"}{end}';
  const lines = (await kubectl(`get deployments -o jsonpath='${template}'`)).split('\n');
  return lines
    .filter((line) => line.startsWith(`${prefix}-`))
    .map((line) => line.slice(prefix.length + 1).replace('app:', ''));
}

const awaitTags = (prefix: string, tags: readonly string[]) =>
  eventually(async () => expect(await listTags(prefix)).toEqual(tags), patiently);

/** Starts `apply` as a process, and returns once the file is accepted. */
async function startApply(path: string, ...flags: string[]) {
  const running = startProcess(['apply', '-f', path, ...flags], env);
  await eventually(() => expect(running.seen.stderr).toContain('Waiting for'), patiently);
  return running;
}

describe.concurrent('a file', () => {
  it("doesn't wait for its first deployment before it starts the others", async () => {
    const items = [item('order-gateway', 1, unscheduled), item('order-orders', 1)];
    expect(await apply(items, ' --timeout 20s')).toMatch(
      /^[1-9] .*Timed out .* for deployment order-gateway\..*order-orders: on the file's revision 1/s,
    );
    expect(await listTags('order')).toEqual(['gateway=1', 'orders=1']);
  });

  it.each([
    ['SIGTERM', /The whole file continues.*runs it again.*-web: still on revision 1 \(app:1\)/s],
    ['SIGKILL', /Waiting for 2 documents/],
  ] as const)('is finished by the server after %s', async (signal, lastWords) => {
    const name = signal.toLowerCase();
    const toItems = (tag: number, script: string) => [
      item(`${name}-web`, tag),
      item(`${name}-api`, tag, release(script)),
    ];
    expect(await apply(toItems(1, 'true'))).toMatch(/^0 /);
    const { child, seen, exited } = await startApply(write(`${name}.json`, toItems(2, 'sleep 30')));
    child.kill(signal);
    await exited;
    expect(seen.stderr).toMatch(lastWords);
    await awaitTags(name, ['api=2', 'web=2']);
  });

  it('is rolled back by a repeated run, if the first one was killed', async () => {
    const toItems = (tag: number, more: object = {}) => [
      item('again-front', tag),
      item('again-back', tag, more),
    ];
    await apply(toItems(1));
    const broken = toItems(2, { ...unscheduled, progressDeadlineSeconds: 10 });
    const { child } = await startApply(write('again.json', broken), '--rollback-on-failure');
    child.kill('SIGKILL');
    await awaitTags('again', ['back=2', 'front=2']);
    expect(await apply(broken, ' --rollback-on-failure')).toMatch(
      /^1 .*again-front was rolled back to revision 1.*again-back was rolled back to revision 1/s,
    );
    expect(await listTags('again')).toEqual(['back=1', 'front=1']);
  });

  it('leaves the others as they were if a migration fails', async () => {
    const toItems = (tag: number, script: string) => [
      item('schema-gateway', tag),
      item('schema-orders', tag, release(script)),
    ];
    await apply(toItems(1, 'true'));
    expect(await apply(toItems(2, 'exit 3'))).toMatch(
      /^1 .*schema-gateway: still on revision 1 \(app:1\); the file's revision 2 was not applied/s,
    );
    expect(await listTags('schema')).toEqual(['gateway=1', 'orders=1']);
    expect(await apply(toItems(1, 'true'), ' --dry-run')).toContain(
      'gateway would be applied again',
    );
  });

  it("doesn't claim to have rolled back a deployment that was still waiting", async () => {
    const toItems = (tag: number, more: object = {}) => [
      item('waited-api', tag, more),
      item('waited-slow', tag, release(tag === 1 ? 'true' : 'sleep 30')),
      item('waited-web', tag, { dependsOn: ['waited-slow'] }),
    ];
    await apply(toItems(1));
    const output = await apply(toItems(2, release('exit 3')), ' --rollback-on-failure');
    expect(output).toMatch(/^1 .*waited-web: (?:still )?on revision \d \(app:1\)/s);
    expect(output).not.toContain('waited-web was rolled back');
  });

  it('makes its repair while an unchanged deployment is broken, and checks that one too', async () => {
    const gateway = item('repair-gateway', 1, { ...unscheduled, progressDeadlineSeconds: 1 });
    await apply([gateway, item('repair-orders', 1)]);
    expect(await apply([gateway, item('repair-orders', 2)], ' --timeout 20s')).toMatch(
      /^1 .*repair-gateway: on the file's revision 1 \(app:1\), unchanged, not ready/s,
    );
    expect(await listTags('repair')).toEqual(['gateway=1', 'orders=2']);
  });

  it('ends up whole if another one is applied at the same time', async () => {
    const names = ['a', 'b', 'c'].map((name) => `both-${name}`);
    const outputs = await Promise.all(
      [names, names.toReversed()].map((ordered, tag) =>
        apply(
          ordered.map((name) => item(name, tag, name === 'both-b' ? release('true') : {})),
          ' --no-wait',
        ),
      ),
    );
    expect(outputs).toEqual([expect.stringMatching(/^0 /), expect.stringMatching(/^0 /)]);
    const later = outputs.findIndex((output) => output.includes('revision 2'));
    await awaitTags('both', [`a=${later}`, `b=${later}`, `c=${later}`]);
  });

  it('fails if a scale cancels a part of it, and `status` says so', async () => {
    const toItems = (tag: number, script: string) => [
      item('scaled-web', tag),
      item('scaled-api', tag, release(script)),
    ];
    await apply(toItems(1, 'true'));
    const { seen, exited } = await startApply(write('scaled.json', toItems(2, 'sleep 30')));
    await windlass('scale scaled-web 2');
    expect(await exited).toEqual([3, null]);
    expect(seen.stderr).toContain('scaled-web: on revision 3 (app:1), from a later change');
    expect(await failing('status')).toMatch(/scaled-web.*scaled\.json is unfinished/s);
    await windlass('rollback scaled-api --yes');
    await eventually(
      async () => expect(await failing('status')).not.toContain('scaled.json'),
      patiently,
    );
  });

  it('is rolled back if a worker rejects a document after it was accepted', async () => {
    const toItems = (tag: number, script: string, more: object = {}) => [
      item('refused-api', tag, release(script)),
      item('refused-web', tag, more),
    ];
    await apply(toItems(1, 'true'));
    const items = toItems(2, 'sleep 30', { service: { ports: [{ port: 80 }] } });
    const { seen, exited } = await startApply(
      write('refused.json', items),
      '--rollback-on-failure',
    );
    await kubectl('create service clusterip refused-web --tcp=80');
    await exited;
    expect(seen.stderr).toContain('refused-api was rolled back to revision 1');
    expect(await listTags('refused')).toEqual(['api=1', 'web=1']);
  });

  it('waits for `dependsOn`, and for a claim that a later document creates', async ({
    onTestFinished,
  }) => {
    const namespace = `${pod.namespace}-claims`;
    await kubectl(`create namespace ${namespace}`);
    onTestFinished(async () => void (await kubectl(`delete namespace ${namespace} --wait=false`)));
    await kubectl(`label namespace ${namespace} windlass.dev/team=claims`);
    await eventually(async () => expect(await windlass('whoami')).toContain(namespace));
    const volumes = [
      { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'shared' } },
    ];
    const volumeClaims = [{ name: 'shared', size: '1Gi', accessMode: 'ReadWriteMany' }];
    // The test cluster binds no claims, so a pod would stay pending.
    const items = [
      item('wait-web', 1, { dependsOn: ['wait-reader'] }),
      item('wait-reader', 1, { volumes, replicas: 0 }),
      item('wait-owner', 1, { volumes, volumeClaims, replicas: 0 }),
    ];
    const output = await apply(items, ` -n ${namespace}`);
    expect(output).toMatch(/^0 /);
    expect(output).toMatch(/wait-web in .*waiting for .*wait-reader/i);
    expect(output).toMatch(/wait-reader in .*waiting for .*wait-owner/i);
  });
});

describe.concurrent('the leftovers of a file', () => {
  const listLeftovers = async (flags: string) =>
    [...(await failing(`apply ${flags}`)).matchAll(/Deployment (\S+) is no longer in/g)].map(
      ([, name]) => name,
    );

  it('keep running until the suggested command deletes them', async () => {
    const toFile = (worker: string) =>
      write('left/shop.json', [item('left-web', 1), item(worker, 1)]);
    await windlass(`apply -f ${toFile('left-worker')}`);
    const file = toFile('left-jobs');
    expect(await listLeftovers(`-f ${file} --dry-run`)).toEqual(['left-worker']);
    const [removal] = findSuggestions(await failing(`apply -f ${file}`));
    expect(removal?.line).toMatch(/^delete left-worker(?!.*--delete-data)/);
    expect(await listTags('left')).toEqual(['jobs=1', 'web=1', 'worker=1']);
    await windlass(`${removal?.line} --yes`);
    expect(await listLeftovers(`-f ${file}`)).toEqual([]);
  });

  it('are not named for a part of a folder or a move, but for a deleted file', async () => {
    const [a, b, c] = ['a', 'b', 'c'].map((name) => item(`parts-${name}`, 1)) as [Item, Item, Item];
    const first = write('parts/first.json', [a, b]);
    const second = write('parts/second.json', [c]);
    const all = `-f ${dirname(first)} --no-wait`;
    await windlass(`apply ${all}`);
    expect(await listLeftovers(`-f ${second} --no-wait`)).toEqual([]);
    write('parts/first.json', [a]);
    write('parts/second.json', [b, c]);
    expect(await listLeftovers(all)).toEqual([]);
    rmSync(first);
    expect(await listLeftovers(all)).toEqual(['parts-a']);
  });

  it('are found from another clone, and only for the same values in the names', async () => {
    const clone = (name: string, items: readonly Item[]) => {
      const file = write(`${name}/deploy/shop.json`, items);
      const git = (...args: string[]) =>
        execFileSync('git', args, { cwd: join(folder.path, name) });
      git('init', '--quiet');
      git('remote', 'add', 'origin', 'https://git.example.com/team/shop.git');
      return file;
    };
    const [web, worker] = [item('web-${ENV}', 1), item('worker-${ENV}', 1)];
    await windlass(`apply -f ${clone('laptop', [web, worker])} --set ENV=a --no-wait`);
    const file = clone('pipeline', [web]);
    expect(await listLeftovers(`-f ${file} --set ENV=b --no-wait`)).toEqual([]);
    const other = write('other.json', [item('other-${REGION}', 1)]);
    const flags = `-f ${file} -f ${other} --set ENV=a --set REGION=eu --no-wait`;
    expect(await listLeftovers(flags)).toEqual(['worker-a']);
  });
});

it('starts all of 12 deployments before any is ready, and deletes them together', async () => {
  const items = Array.from({ length: 12 }, (_, index) => item(`many-${index}`, 1, unscheduled));
  expect(await apply(items, ' --no-wait')).toMatch(/^0 /);
  await eventually(async () => expect(await listTags('many')).toHaveLength(12), patiently);
  // The finalizer holds up one deletion, which must not hold up the others.
  const patch = (finalizers: string) =>
    kubectl(`patch deployment many-11 -p '{"metadata": {"finalizers": ${finalizers}}}'`);
  await patch('["example.com/hold"]');
  const deleting = failing('delete -f - --yes', JSON.stringify({ items }));
  await awaitTags('many', ['11=1']);
  await patch('null');
  expect(await deleting).toMatch(/^0 /);
});
