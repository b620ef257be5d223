/** The guide and the workflow, as a deployer, on a real single pod. The tests build on each other. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, readExamples, runExample, shellExamples } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { createEndToEnd } from '../../testing/end-to-end.ts';
import { runWindlass } from '../../testing/run.ts';
import { findSuggestions } from '../../testing/suggestions.ts';

const { folder, start, stop, kubectl } = createEndToEnd();
const shop = join(folder.path, 'examples/shop');
const up = `preview up pr-481 -f ${shop}/shop.yaml --secret shop=-`;
const firstGuide = 'docs/getting-started/from-compose.md';
const [opening = '', inspecting = '', closing = ''] = shellExamples('docs/deployments/previews.md');
let pool: string;
let production: string;
let url: string;
let env: Record<string, string>;

const run = (line: string, stdin?: string) => runWindlass(line, env, stdin);

async function readJson(line: string, stdin?: string) {
  const { code, stdout, stderr } = await run(`${line} -o json`, stdin);
  if (code !== 0) throw new Error(`"${line}" exited with ${code}: ${stderr}`);
  return JSON.parse(stdout);
}

beforeAll(async () => {
  const pod = await start({ QUOTA_DEPLOYMENTS_MAX: '3' });
  production = pod.namespace;
  pool = `${production}-preview`;
  url = `https://pr-481.${pool}.example.net/`;
  // Other tests have pools in the same cluster, so the user must be unique.
  env = { WINDLASS_URL: pod.url, WINDLASS_USER: pool, WINDLASS_NAMESPACE: production };
  const labels = { 'windlass.dev/team': pool, 'windlass.dev/pool': pool };
  const annotations = {
    'windlass.dev/deployer-users': pool,
    'windlass.dev/preview-hours': '72',
    'windlass.dev/hosts': `*.${pool}.example.net`,
    'windlass.dev/waived-boundaries': 'pod-security,quota,network-policy',
  };
  const metadata = { name: `${pool}-1`, labels, annotations };
  const namespace = JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata });
  await kubectl(`create -f - <<'END'\n${namespace}\nEND`);
  // A static volume, whose class has no StorageClass.
  const volume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: pool },
    spec: {
      storageClassName: pool,
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteOnce'],
      hostPath: { path: '/uploads' },
    },
  };
  await kubectl(`create -f - <<'END'\n${JSON.stringify(volume)}\nEND`);
  // A copy, because Git rejects a checkout that belongs to another user.
  cpSync(join(import.meta.dirname, '../../../../../examples/shop'), shop, { recursive: true });
  // Production has the plain name.
  await runWindlass('deploy web --image shop:prod --create', { ...env, WINDLASS_NAMESPACE: '' });
  await eventually(async () => (await run('get previews')).stdout.includes(' free '), {
    deadlineMs: 90_000,
  });
}, 300_000);

afterAll(async () => {
  await kubectl(`delete namespace ${pool}-1 --wait=false`);
  await kubectl(`delete persistentvolume ${pool} --wait=false`);
  await stop();
});

function saveGuideFile(): void {
  const file = readExamples(firstGuide, 'yaml').find((each) => each.startsWith('# windlass.yaml'));
  writeFileSync(join(shop, 'windlass.yaml'), file ?? '');
}

const toFile = (...documents: object[]) => JSON.stringify({ items: documents });
const helper = { deployment: 'helper', image: 'a:1' };

function buildSite(deployment: string, fields: object = {}) {
  return {
    deployment,
    image: 'a:1',
    // The test cluster binds no claims, so a pod would stay pending.
    replicas: 0,
    strategy: { type: 'Recreate' },
    service: { ports: [{ port: 80 }] },
    ingress: { host: `\${HOST}` },
    volumeClaims: [{ name: 'uploads', size: '1Gi', storageClassName: pool }],
    volumes: [{ name: 'uploads', persistentVolumeClaim: { claimName: 'uploads' } }],
    volumeMounts: [{ name: 'uploads', mountPath: '/uploads' }],
    ...fields,
  };
}

async function readInCluster(kind: string, path: string): Promise<string> {
  return (await kubectl(`-n ${pool}-1 get ${kind} -o 'jsonpath={.items[*]${path}}'`)).trim();
}

async function closePreview(name: string): Promise<void> {
  await run(`preview down ${name}`);
  await eventually(async () => (await run('get previews')).stdout.includes(' free '), {
    deadlineMs: 90_000,
  });
}

describe('a preview', { timeout: 240_000 }, () => {
  it('frees its place if its first `up` is rejected', async () => {
    const site = buildSite('web', { replicas: -1 });
    writeFileSync(join(folder.path, 'rejected.json'), toFile(site));
    const line = `preview up pr-480 -f ${folder.path}/rejected.json --secret shop=-`;
    const { code, stderr } = await run(line, 'API_KEY=sesame');
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining('closed again') });
    await eventually(async () => (await run('get previews')).stdout.includes(' free '), {
      deadlineMs: 90_000,
    });
  });

  it('opens as in the guide, and prints only its URL', async () => {
    expect(await runExample(opening, { cwd: folder.path, env })).toBe(`${url}\n`);
    expect(await runExample(inspecting, { cwd: folder.path, env })).toContain(url);
    const { spec } = await readJson('get database orders --preview pr-481');
    expect(spec).toMatchObject({ backupSchedule: null, backupsDeclined: true });
    expect((await run('whoami')).stdout).toMatch(/^pools +\S+-preview \(deployer\)$/m);
  });

  it('suspends cron jobs, and says so, unless it is asked to run them', async () => {
    const readSuspended = () => readInCluster('cronjobs', '.spec.suspend');
    expect(await readSuspended()).toBe('true');
    const running = await run(`${up} --set TAG=1.0 --run-jobs`, 'API_KEY=sesame');
    expect(running).toMatchObject({ code: 0, stderr: expect.not.stringContaining('suspended') });
    expect(await readSuspended()).toBe('false');
    const { stderr } = await run(`${up} --set TAG=1.0`, 'API_KEY=sesame');
    expect(stderr).toContain('Cron jobs are suspended in a preview: worker/nightly.');
    expect(await readSuspended()).toBe('true');
  });

  it("doesn't reach production, or make its names ambiguous", async () => {
    const file = `{deployment: web.${production}, image: other}`;
    expect(await run('apply -f - --preview pr-481', file)).toMatchObject({ code: 2 });
    const anywhere = { ...env, WINDLASS_NAMESPACE: '' };
    const { stdout, stderr } = await runWindlass('get deployment web', anywhere);
    expect(stdout + stderr).toContain('shop:prod');
  });

  it("can't take the host of another preview", async () => {
    const ingress = `{host: pr-9.${pool}.example.net}`;
    const file = `{deployment: api, image: "a:1", service: {ports: [{port: 80}]}, ingress: ${ingress}}`;
    const { stderr } = await run('preview up pr-481 -f -', file);
    expect(stderr).toContain(`*-\${HOST}, which are pr-481.${pool}.example.net and *-pr-481.`);
    expect(stderr).toContain('The preview stays open');
  });

  it('suggests a hyphen instead of a dot before its host', async () => {
    const ingress = { host: `\${HOST}`, aliases: [`www.\${HOST}`, `eu.api.\${HOST}`] };
    const file = toFile({ ...helper, service: { ports: [{ port: 80 }] }, ingress });
    const { stderr } = await run('preview up pr-481 -f -', file);
    expect(stderr).toContain(`www-\${HOST}`);
    expect(stderr).toContain(`eu-api-\${HOST}`);
    expect(stderr).not.toContain('admin');
  });

  it('is named when the pool is full', async () => {
    const result = await run('preview up pr-482 -f -', '{deployment: web, image: a}');
    const stderr = expect.stringContaining('pr-481 expires');
    expect(result).toEqual({ code: 3, stdout: '', stderr });
  });

  it('stays after a failure, with suggestions that name it', async () => {
    const { code, stdout, stderr } = await run(`${up} --set TAG=1.1-exit-1`, 'API_KEY=sesame');
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' });
    const suggestions = findSuggestions(stderr);
    expect(suggestions.length).toBeGreaterThan(1);
    for (const { line } of suggestions) expect(line).toMatch(/^(?!.* -n ).* --preview pr-481/);
    for (const { line } of suggestions.filter(({ isReadOnly }) => isReadOnly))
      expect(await run(line)).toMatchObject({ code: 0 });
  });

  it('is only shown by status on request', async () => {
    for (const option of ['--preview pr-481', `-n ${pool}-1`]) {
      const expectProblem = async () =>
        expect((await run(`status ${option} -o name`)).stdout).toContain(`web.${pool}-1`);
      await eventually(expectProblem, { deadlineMs: 60_000 });
    }
    expect((await run('status -o name')).stdout).not.toContain(pool);
  });

  it('is updated and renewed by the workflow', async () => {
    const before = await readJson('get preview pr-481');
    saveGuideFile();
    const [, workflow] = readExamples('docs/deployments/pipelines.md', 'yaml').map((text) =>
      parse(text),
    );
    const steps: { run?: string }[] = workflow.jobs.preview.steps;
    const scripts = steps.flatMap((step) => step.run ?? []);
    // GitHub would paste the value of an expression into the script.
    expect(scripts.join('\n')).not.toMatch(/\$\{\{| -n /);
    const job = {
      IMAGE: 'shop',
      PREVIEW: 'pr-481',
      PREVIEW_ENV: 'API_KEY=changed',
      GITHUB_SHA: '3f1c9a2',
      GITHUB_STEP_SUMMARY: join(folder.path, 'summary'),
    };
    const script = scripts.find((each) => each.includes('preview up')) ?? '';
    await runExample(script, { cwd: shop, env: { ...env, ...job } });
    expect(readFileSync(job.GITHUB_STEP_SUMMARY, 'utf8')).toBe(`Preview: ${url}\n`);
    const after = await readJson('get preview pr-481');
    expect(after.id).toBe(before.id);
    expect(Date.parse(after.expiresAt)).toBeGreaterThan(Date.parse(before.expiresAt));
    expect((await readJson('get deployment web --preview pr-481')).image).toContain(':3f1c9a2');
  });

  it('closes as in the guide, and its name then starts empty', async () => {
    expect(await readJson('preview down pr-482')).toMatchObject({ found: false });
    expect(await runExample(closing, { cwd: folder.path, env })).toContain('is closing');
    expect(await run('restart web --preview pr-481')).toMatchObject({ code: 3 });
    const next = await readJson(
      'preview up pr-481 -f - --timeout 3m',
      '{deployment: web, image: "a:1"}',
    );
    expect(next).toMatchObject({ state: 'open', namespace: `${pool}-1`, url: null });
    expect(await readJson('get databases --preview pr-481')).toEqual({ items: [] });
  });

  it('can be the target of promote', async () => {
    const promoted = await readJson(`promote web --from ${production} --preview pr-481`);
    expect(promoted).toMatchObject({ namespace: `${pool}-1`, spec: { image: 'shop:prod' } });
  });

  it('loses the deployments that its files no longer have, once these pass their check', async () => {
    const update = (...documents: object[]) => run('preview up pr-481 -f -', toFile(...documents));
    const first = await update(buildSite('web'), helper);
    expect(first).toMatchObject({ code: 0, stderr: expect.not.stringContaining('Removing') });
    // With this one, the quota of three deployments is used up.
    await readJson('deploy by-hand --image a:1 --create --preview pr-481');
    const claim = await readInCluster('pvc', '.metadata.uid');

    expect(await update(buildSite('site'), { ...helper, replicas: -1 })).toMatchObject({ code: 2 });
    const tooMany = await update(buildSite('site'), helper, { ...helper, deployment: 'fourth' });
    expect(tooMany).toMatchObject({ code: 3, stderr: expect.stringContaining('fourth') });
    expect(await readInCluster('deployments', '.metadata.name')).toBe('by-hand helper web');

    const { code, stdout, stderr } = await update(buildSite('site'), helper);
    expect({ code, stdout, stderr }).toMatchObject({ code: 0, stdout: `${url}\n` });
    expect(stderr.match(/^Removing deployment [\w-]+/gm)).toEqual(['Removing deployment web']);
    expect(await readInCluster('deployments', '.metadata.name')).toBe('by-hand helper site');
    expect(await readInCluster('ingresses', '.metadata.name')).toBe('site');
    expect(await readInCluster('pvc', '.metadata.uid')).toBe(claim);
  });

  it('lets a deployer delete a deployment, but not its data', async () => {
    const withData = await run('delete site --preview pr-481 --yes --delete-data');
    expect(withData.stderr).toContain('This needs the role owner');
    // A killed `up` leaves the same state: the deletion is accepted, and may still be open.
    expect(await run('delete site --preview pr-481 --yes --no-wait')).toMatchObject({ code: 0 });
    await readJson('preview up pr-481 -f -', toFile(buildSite('web')));
    expect(await readInCluster('deployments', '.metadata.name')).toBe('by-hand web');
  });

  it('opens from the production file of "From Compose to a URL", with its secret', async () => {
    saveGuideFile();
    const script = shellExamples(firstGuide).find((each) => each.includes('preview up')) ?? '';
    await closePreview('pr-481');

    const output = await runExample(script, { cwd: shop, env: { ...env, REPOSITORY: 'shop' } });
    expect(output).toBe(`https://pr-1.${pool}.example.net/\n`);
    expect(await readJson('get deployment web --preview pr-1')).toMatchObject({
      image: 'shop:1.0',
    });
    expect((await run('secret list --preview pr-1')).stdout).toMatch(/^shop .*API_KEY$/m);
  });
});

describe('five simultaneous `up` of one preview', { timeout: 240_000 }, () => {
  beforeAll(() => closePreview('pr-1'));

  it.for([
    ['that is new', 'shop:1'],
    ['with a new tag', 'shop:2'],
  ])('all succeed for a preview %s', async ([, image]) => {
    const variables = [{ name: 'DATABASE_URL', database: { name: 'orders', key: 'url' } }];
    const file = toFile(
      { database: 'orders', engine: 'postgres' },
      { deployment: 'web', image, env: variables, release: { command: ['migrate'] } },
      { deployment: 'worker', image, env: variables },
    );
    const results = await Promise.all(
      Array.from({ length: 5 }, () => run('preview up pr-2 -f -', file)),
    );
    expect(results.filter(({ code }) => code !== 0)).toEqual([]);
    const images = await readInCluster('deployments', '.spec.template.spec.containers[0].image');
    expect(images).toBe(`${image} ${image}`);
  });
});

describe('the cron jobs of a preview', { timeout: 240_000 }, () => {
  const jobs = [{ name: 'nightly', schedule: '0 3 * * *', command: ['report'] }];
  const toSpec = (image: string) => ({ image, jobs });
  const toWorker = (image: string) => toFile({ deployment: 'worker', ...toSpec(image) });
  /** A revision whose jobs were running. */
  let revision: number;

  async function send(method: string, path: string, body: object) {
    const response = await fetch(`${env['WINDLASS_URL']}/api/v1/deployments/${path}?wait=rollout`, {
      method,
      headers: { 'x-user-id': pool, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    expect(await response.json()).toMatchObject({ status: 'SUCCESS' });
  }

  /** Each path sets another image, which shows that the CronJob comes from that change. */
  async function changeOnEveryPath(tag: string): Promise<Record<string, string | undefined>> {
    const suspended: Record<string, string | undefined> = {};
    const record = async (path: string, image: string) => {
      const fields = '{.spec.jobTemplate.spec.template.spec.containers[0].image}={.spec.suspend}';
      const format = `jsonpath={range .items[*]}${fields} {end}`;
      const found = await kubectl(`-n ${pool}-1 get cronjobs -o '${format}'`);
      suspended[path] = new RegExp(`${image}=(\\w*)`).exec(found)?.[1];
    };
    const [worker, toImage] = [`worker.${pool}-1`, (path: string) => `${path}:${tag}`];

    await send('PUT', worker, toSpec(toImage('put')));
    await record('put', toImage('put'));
    const { requestId } = await readJson('get deployment worker --preview pr-3');
    await send('PATCH', `requests/${requestId}`, toSpec(toImage('patch')));
    await record('patch', toImage('patch'));
    await readJson(`rollback worker ${revision} --preview pr-3`);
    await record('rollback', 'first:1');
    await readJson('apply -f - --preview pr-3', toWorker(toImage('apply')));
    await record('apply', toImage('apply'));
    const identifier = `${tag}.${pool}-1`;
    await send('POST', 'requests/create', { identifier, ...toSpec(toImage('create')) });
    await record('create', toImage('create'));
    return suspended;
  }

  const onEveryPath = (value: string) =>
    Object.fromEntries(
      ['put', 'patch', 'rollback', 'apply', 'create'].map((each) => [each, value]),
    );

  beforeAll(() => closePreview('pr-2'));

  it('run after every kind of change if the last `up` had --run-jobs', async () => {
    await readJson('preview up pr-3 -f - --run-jobs', toWorker('first:1'));
    ({ revision } = await readJson('get deployment worker --preview pr-3'));
    expect(await changeOnEveryPath('running')).toEqual(onEveryPath('false'));
  });

  it('are suspended by every kind of change otherwise', async () => {
    await readJson('preview up pr-3 -f -', toWorker('second:1'));
    expect(await changeOnEveryPath('suspended')).toEqual(onEveryPath('true'));
    const { stderr } = await run('apply -f - --preview pr-3', toWorker('third:1'));
    expect(stderr).toContain('Cron jobs are suspended in a preview: worker/nightly.');
  });

  it("don't run in the next preview of that namespace", async () => {
    await readJson('preview up pr-3 -f - --run-jobs', toWorker('fourth:1'));
    await closePreview('pr-3');
    // `up` would store a choice of its own, so this opens the preview without it.
    await eventually(async () => {
      const init = { method: 'PUT', headers: { 'x-user-id': pool } };
      const response = await fetch(`${env['WINDLASS_URL']}/api/v1/previews/${pool}/pr-4`, init);
      expect(await response.json()).toMatchObject({ state: 'open', namespace: `${pool}-1` });
    });
    await readJson('apply -f - --preview pr-4', toWorker('next:1'));
    expect(await readInCluster('cronjobs', '.spec.suspend')).toBe('true');
  });
});
