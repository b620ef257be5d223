/** How the findings of the preflight check reach the user. Its rules have unit tests in the model. */
import { required } from '@windlass/base';
import {
  eventually,
  type KubeRequester,
  kubeRequester,
  testAuthority,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { exampleFile } from './testing/file-reference.ts';
import { composeFile, foreignFields } from './testing/foreign-files.ts';
import { startPod } from './testing/pod.ts';
import { runWindlass } from './testing/run.ts';
import { findSuggestions } from './testing/suggestions.ts';

const cleanups = new AsyncDisposableStack();
let kube: KubeRequester;
let [url, namespace] = ['', ''];

beforeAll(async () => {
  const servers = await Promise.all([testPostgres(), testNats(), testKubernetes({ kubedb: true })]);
  for (const { drop } of servers) cleanups.defer(drop);
  const [database, nats, cluster] = servers;
  namespace = cluster.namespace;
  kube = cleanups.adopt(kubeRequester(cluster.kubeconfigPath), ({ close }) => close());
  const annotations = {
    'windlass.dev/users': 'ada',
    'windlass.dev/hosts': 'door.preflight.test,*.file.test',
  };
  await send('PATCH', '', {
    metadata: { labels: { 'windlass.dev/team': namespace }, annotations },
  });
  const settings = {
    KUBECONFIG: cluster.kubeconfigPath,
    STATUS_SYNC_INTERVAL: '5',
    BACKUP_ENCRYPTION_SECRET: `${namespace}/backups`,
  };
  ({ url } = cleanups.adopt(await startPod(database, nats, settings), ({ stop }) => stop()));
  await eventually(async () => (await apply([{ deployment: 'a' }], '--dry-run')).startsWith('0 '));
});

afterAll(() => cleanups.disposeAsync());

/** Returns the exit code, followed by all output. */
async function run(line: string, stdin?: string) {
  const env = { WINDLASS_URL: url, WINDLASS_USER: 'ada', WINDLASS_NAMESPACE: namespace };
  const { code, stdout, stderr } = await runWindlass(line, env, stdin);
  return `${code} ${stdout}${stderr}`;
}

function apply(documents: readonly object[], ...flags: string[]) {
  const base = { image: 'shop:1', readinessProbe: { tcpSocket: { port: 80 } } };
  const items = documents.map((each) =>
    'database' in each ? each : { deployment: '', ...base, ...each },
  );
  return run(['apply -f -', ...flags].join(' '), JSON.stringify({ items }));
}

async function send(method: string, path: string, body?: object) {
  const group = path.startsWith('/deployments') ? 'apis/apps' : 'api';
  return JSON.parse(
    (await kube.send(method, `/${group}/v1/namespaces/${namespace}${path}`, body)).text,
  );
}

/** Its class has no StorageClass. */
async function createStaticVolume(name: string, storageClassName: string) {
  await kube.send('POST', '/api/v1/persistentvolumes', {
    metadata: { name },
    spec: {
      storageClassName,
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteMany'],
      hostPath: { path: '/files' },
    },
  });
  cleanups.defer(async () => void (await kube.send('DELETE', `/api/v1/persistentvolumes/${name}`)));
}

/** Waits for the claim. No controller binds claims here. */
async function bindClaim(name: string, volumeName: string) {
  const metadata = { annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } };
  await eventually(async () => {
    const patch = { metadata, spec: { volumeName } };
    const { kind } = await send('PATCH', `/persistentvolumeclaims/${name}`, patch);
    return kind === 'PersistentVolumeClaim';
  });
}

function findRollback(output: string): string {
  const suggestion = findSuggestions(output).find(({ line }) => line.startsWith('rollback '));
  return required(suggestion, `a suggested rollback in: ${output}`).line;
}

const strategy = { type: 'Recreate' };
const silent = /^0 (?!.*warning)/s;

it('rejects all documents at once, applies none, and accepts the lines that it suggests', async () => {
  const toFile = (fields: readonly string[]) =>
    fields.map((each, index) => `deployment: d${index}\nimage: a:1\n${each}\n`).join('---\n');
  const getLines = (text: string) => text.match(/(?<=^ {4}).*/gm)?.join('\n') ?? '';
  const valid = 'deployment: valid\nimage: a:1\nenv: [{name: A, database: {name: db, key: url}}]';
  const file = ['database: db\nengine: postgresql', valid, toFile(foreignFields)].join('\n---\n');
  const [code, database, ...errors] = (await run('apply -f -', file)).split('error: ');
  expect([code, errors.length]).toEqual(['2 ', foreignFields.length]);
  expect(database).toContain('engine must be one of');
  expect(await run('export valid')).toMatch(/^3 /);
  await run('secret set your-secret A', 'value');
  const fixed = [
    toFile(errors.map(getLines)),
    getLines(await run('apply -f -', composeFile)),
    exampleFile.replace('shop.example.com', 'shop.file.test'),
  ];
  expect(fixed[0]).toContain('readinessProbe');
  expect(await run('apply -f - --dry-run --files-root .', fixed.join('\n---\n'))).toMatch(
    /^0 .*web-app/s,
  );
});

it('refuses an outage in the dry run and in the worker, and overrides that for one revision', async () => {
  const web = (name: string) => [
    { deployment: 'web', strategy, envFrom: [{ secretRef: { name } }] },
  ];
  await run('secret set keys A', 'value');
  expect(await apply(web('keys'))).toMatch(silent);
  const { generation } = (await send('GET', '/deployments/web')).metadata;
  expect(await apply(web('kyes'), '--dry-run')).toMatch(/^3 .*Secret kyes.*--accept-risk/s);
  await send('DELETE', '/secrets/keys');
  expect(await apply(web('keys'))).toMatch(/^0 .*unchanged.*warning: .*Secret keys/s);
  expect(await run('deploy web --image shop:2')).toMatch(/^3 .*Secret keys.*--accept-risk/s);
  expect((await send('GET', '/deployments/web')).metadata.generation).toBe(generation);
  expect(await run('get dead-letters')).toContain('No resources found');
  // Simulated pods start without their secrets.
  expect(await run('deploy web --image shop:2 --accept-risk')).toMatch(
    /^0 .*warning: .*Secret keys/s,
  );
  expect(await run('get revision web 3')).toContain('warning: The Secret keys');
  expect(await run('restart web')).toMatch(/^3 .*add --accept-risk/s);
  for (const line of ['why web', 'get revisions web'])
    expect(await run(line)).toContain('with --accept-risk');
});

it('counts the volume claim of an earlier document as present, and refuses to replace a lost one', async () => {
  const storageClassName = namespace;
  await createStaticVolume(namespace, storageClassName);
  const volumeClaims = [
    { name: 'files', size: '1Gi', accessMode: 'ReadWriteMany', storageClassName },
  ];
  const volumes = [
    { name: 'files', mountPath: '/files', persistentVolumeClaim: { claimName: 'files' } },
  ];
  const [owner, reader] = [
    { deployment: 'owner', replicas: 0, volumeClaims, volumes },
    { deployment: 'reader', strategy },
  ];
  await apply([reader]);
  expect(await apply([{ ...reader, volumes }], '--dry-run')).toMatch(/^3 /);
  expect(await apply([owner, { ...reader, volumes }], '--dry-run')).toMatch(silent);
  await apply([owner]);
  const claim = '/persistentvolumeclaims/files';
  await send('DELETE', claim);
  await eventually(async () => (await send('GET', claim)).code === 404);
  expect(await apply([{ ...owner, image: 'shop:2' }])).toMatch(/^3 .*creates an empty one/s);
  expect(await run('deploy owner --image shop:2')).toMatch(/^3 .*acceptRisk=data-loss/s);
  expect(await send('GET', claim)).toMatchObject({ code: 404 });
  expect(await run('deploy owner --image shop:2 --accept-risk')).toMatch(
    /^0 .*warning: .*creates an empty one/s,
  );
  expect(await send('GET', claim)).toMatchObject({ spec: { storageClassName } });
});

it("rolls back the Service's target, but only returns to another database if asked", async () => {
  const version = (name: string, targetPort: number) => [
    { database: name, engine: 'postgres' },
    {
      deployment: 'shop',
      env: [{ name: 'URL', database: { name, key: 'url' } }],
      ports: [{ containerPort: targetPort }],
      service: { ports: [{ port: 80, targetPort }] },
    },
  ];
  expect(await apply(version('first', 8080))).toMatch(silent);
  expect(await apply(version('second', 3000), '--accept-risk')).toMatch(/^0 /);
  const rejection = await run('rollback shop');
  expect(rejection).toMatch(/^3 .*from the database second to the database first/s);
  const path = `deployments/shop.${namespace}/rollback?wait=applied&timeoutSeconds=120`;
  const response = await fetch(`${url}/api/v1/${path}`, {
    method: 'POST',
    headers: { 'x-user-id': 'ada' },
  });
  expect(await response.json()).toMatchObject({ error: { code: 'unsafe-change' } });
  // The refused spec must not pass for the one that runs.
  expect(await run('db delete second')).toMatch(/^2 warning: .* use database second/);
  expect(await run('export shop')).toMatch(/name: second\n/);
  expect(findRollback(await run('why shop'))).toBe(findRollback(rejection));
  expect(await run(findRollback(rejection))).toMatch(/^0 .*warning: .*database first/s);
  expect(await run('export shop')).toMatch(/name: first\n/);
  expect((await send('GET', '/services/shop')).spec.ports).toMatchObject([{ targetPort: 8080 }]);
});

it('rejects a renamed claim, and suggests the rollback that returns to the old one', async () => {
  const [storageClassName, accessMode] = [`${namespace}-renamed`, 'ReadWriteMany'];
  const storing = (name: string) => [
    {
      deployment: 'album',
      volumeClaims: [{ name, size: '1Gi', accessMode, storageClassName }],
      volumes: [{ name, mountPath: '/data', persistentVolumeClaim: { claimName: name } }],
    },
  ];
  const applyWithVolume = async (name: string, ...flags: string[]) => {
    const volume = `${namespace}-${name}`;
    await createStaticVolume(volume, storageClassName);
    const [output] = await Promise.all([apply(storing(name), ...flags), bindClaim(name, volume)]);
    return output;
  };
  expect(await applyWithVolume('photos')).toMatch(silent);
  expect(await apply(storing('pictures'))).toMatch(/^3 .*new and empty.*acceptRisk=data-swap/s);
  expect(await send('GET', '/persistentvolumeclaims/pictures')).toMatchObject({ code: 404 });
  expect(await applyWithVolume('pictures', '--accept-risk')).toMatch(/^0 .*warning: .*empty/s);

  expect(findRollback(await run('rollback album 1'))).toContain('album 1 --accept-risk');
  const rejection = await run('rollback album');
  expect(rejection).toMatch(/^3 .*# to return to the claim photos/s);
  expect(await run(findRollback(rejection))).toMatch(/^0 .*is healthy/s);
  const { volumes } = (await send('GET', '/deployments/album')).spec.template.spec;
  expect(volumes).toMatchObject([{ persistentVolumeClaim: { claimName: 'photos' } }]);
  expect(await apply(storing('photos'))).toMatch(silent);
});

it('reports the same code from the dry run of apply, and from the worker of deploy', async () => {
  await apply([{ deployment: 'model' }]);
  const { spec } = await send('GET', '/deployments/model');
  await send('POST', '/deployments', {
    metadata: { name: 'theirs' },
    spec: { ...spec, replicas: 0 },
  });
  const rejection = /^3 .*"code": "foreign-object"/s;
  expect(await apply([{ deployment: 'theirs' }], '-o json')).toMatch(rejection);
  expect(await run('deploy theirs --image shop:1 --create -o json')).toMatch(rejection);
});

it('rejects a rollback that changes nothing, but undoes an edit with kubectl', async () => {
  for (const image of ['shop:1', 'shop:2', 'shop:1'])
    expect(await apply([{ deployment: 'back', image }])).toMatch(silent);
  const rejection = await run('rollback back');
  expect(rejection).toMatch(/^3 error: Nothing was rolled back/);
  for (const line of ['rollback back --dry-run', 'rollback back 3'])
    expect(await run(line)).toBe(rejection);

  const { spec } = await send('GET', '/deployments/back');
  const containers = [{ ...spec.template.spec.containers[0], image: 'shop:edited' }];
  await send('PATCH', '/deployments/back', { spec: { template: { spec: { containers } } } });
  await eventually(async () => expect(await run('get deployments back')).toContain('shop:edited'));
  for (const line of ['rollback back --dry-run', 'rollback back'])
    expect(await run(line)).toMatch(/^0 .*warning: The spec is unchanged: shop:1 stays/s);
  expect(await send('GET', '/deployments/back')).toMatchObject({ spec });
});

it('follows a database through another key and name', async () => {
  const using = (name: string, key: string) => [
    { deployment: 'keys', env: [{ name: 'DB', database: { name, key } }] },
  ];
  const ledger = { database: 'ledger', engine: 'postgres' };
  expect(await apply([ledger, ...using('ledger', 'host')])).toMatch(silent);
  expect(await apply(using(`ledger.${namespace}`, 'url'))).toMatch(silent);
  expect(await run('rollback keys --dry-run')).toMatch(silent);
});

it('needs no probe in the file, and reports a certificate while it is missing', async () => {
  const host = 'door.preflight.test';
  const { certificate: cert, key } = await (await testAuthority('test')).issue(host, [host]);
  const secret = { metadata: { name: 'door' }, stringData: { 'tls.crt': cert, 'tls.key': key } };
  await send('POST', '/secrets', secret);
  const exposed = { service: { ports: [{ port: 81 }] }, ingress: { host, tlsSecret: 'door' } };
  expect(await apply([{ deployment: 'door', ...exposed, readinessProbe: undefined }])).toMatch(
    silent,
  );
  expect(await run('scale door 2')).toMatch(silent);
  await send('DELETE', '/secrets/door');
  await eventually(async () => expect(await run('status')).toContain("Secret door doesn't exist"));
  await send('POST', '/secrets', secret);
  await eventually(async () => expect(await run('why door')).toMatch(/^0 (?!.*Secret door)/s));
});

const servedAt = (deployment: string, host: string, more = {}) => ({
  deployment,
  service: { ports: [{ port: 80 }] },
  ingress: { host, ...more },
});

it.each([
  [
    'a missing certificate',
    servedAt('new', 'new.file.test', { tlsSecret: 'typo' }),
    'secret set typo',
  ],
  [
    "the backups' key",
    { deployment: 'new', envFrom: [{ secretRef: { name: 'backups' } }] },
    'encrypts',
  ],
])(
  'rejects %s before it creates the database, even with --accept-risk',
  async (_name, app, text) => {
    const env = [{ name: 'URL', database: { name: 'early', key: 'url' } }];
    const output = await apply(
      [
        { database: 'early', engine: 'postgres' },
        { ...app, env },
      ],
      '--accept-risk',
    );
    expect(output).toMatch(new RegExp(`^3 .*${text}`, 's'));
    expect(await run('get database early')).toMatch(/^3 /);
  },
);

it('replaces all hosts only if that risk is accepted, and never against the policy', async () => {
  expect(await apply([servedAt('site', 'one.file.test')])).toMatch(silent);
  const { deployment: _name, ...other } = servedAt('site', 'two.file.test');
  const put = async (query: string) => {
    const response = await fetch(`${url}/api/v1/deployments/site.${namespace}?${query}`, {
      method: 'PUT',
      headers: { 'x-user-id': 'ada', 'content-type': 'application/json' },
      body: JSON.stringify({ image: 'blog:1', ...other }),
    });
    return response.json();
  };
  const wait = 'wait=applied&timeoutSeconds=120';
  expect(await put('dryRun=server')).toMatchObject({ problems: [{ risk: 'host-swap' }] });
  expect(await put(`${wait}&acceptRisk=outage`)).toMatchObject({
    error: { code: 'unsafe-change' },
  });
  expect(await put(`${wait}&acceptRisk=outage,host-swap`)).toMatchObject({ status: 'SUCCESS' });
  expect(await apply([servedAt('site', 'bank.test')], '--accept-risk')).toMatch(
    /^3 .*must be one of the hosts/s,
  );
});

it('moves a host to another port only if asked, and says if a rollback leaves it there', async () => {
  const [http, admin] = [
    { name: 'http', port: 80 },
    { name: 'admin', port: 9090 },
  ];
  const version = (image: string, ...ports: object[]) => [
    {
      ...servedAt('till', 'till.file.test'),
      image,
      ports: [{ containerPort: 9090 }],
      service: { ports },
    },
  ];
  await apply(version('shop:1', http));
  const swapped = version('shop:2', admin, http);
  expect(await apply(swapped)).toMatch(/^3 .*port 9090.*acceptRisk=port-swap/s);
  expect(await apply(swapped, '--accept-risk')).toMatch(/^0 .*warning: .*port 9090/s);
  expect(await run('rollback till')).toMatch(/^0 .*stays on port 9090.*rollback till 1/s);
  expect(await run('rollback till 1')).toMatch(/^0 (?!.*stays on)/s);
});

it('rejects an unknown target, and keeps an accepted one in the status until it is corrected', async () => {
  const targeting = (port: number) => [{ deployment: 'deaf', service: { ports: [{ port }] } }];
  expect(await apply(targeting(81))).toMatch(/^3 .*port 81.*acceptRisk=wrong-port/s);
  expect(await apply(targeting(81), '--accept-risk')).toMatch(/^0 .*warning: .*port 81/s);
  expect(await run('scale deaf 2')).toMatch(silent);
  expect(await run('why deaf')).toContain('requests to port 81');
  expect(await apply(targeting(80))).toMatch(silent);
  expect(await run('why deaf')).not.toContain('requests to port 81');
});

it('accepts the risk of a creation that is no part of a file', async () => {
  const query = 'acceptRisk=wrong-port&wait=applied&timeoutSeconds=120';
  const ports = { ports: [{ containerPort: 80 }], service: { ports: [{ port: 81 }] } };
  const response = await fetch(`${url}/api/v1/deployments/mute.${namespace}?${query}`, {
    method: 'PUT',
    headers: { 'x-user-id': 'ada', 'content-type': 'application/json' },
    body: JSON.stringify({ image: 'shop:1', ...ports }),
  });
  expect(await response.json()).toMatchObject({ status: 'SUCCESS' });
  expect(await run('delete mute --yes')).toMatch(/^0 /);
});

it('refuses to stop the only pod for a misspelt storage class', async () => {
  const volumeClaims = [{ name: 'disk', size: '1Gi', storageClassName: 'misspelt' }];
  const volumes = [
    { name: 'disk', mountPath: '/disk', persistentVolumeClaim: { claimName: 'disk' } },
  ];
  await apply([{ deployment: 'single' }]);
  expect(
    await apply([{ deployment: 'single', strategy, volumeClaims, volumes }], '--dry-run'),
  ).toMatch(/^3 .*storage class misspelt.*acceptRisk=outage/s);
});

it('reports a change that a quota has stopped halfway, until the next one succeeds', async () => {
  const spec = { hard: { 'count/cronjobs.batch': '1' } };
  await send('POST', '/resourcequotas', { metadata: { name: 'jobs' }, spec });
  await apply([{ deployment: 'half' }]);
  await eventually(async () => Boolean((await send('GET', '/resourcequotas/jobs')).status.used));
  const jobs = ['a', 'b'].map((name) => ({ name, schedule: '0 4 29 2 *', args: [name] }));
  const service = { ports: [{ port: 80 }] };
  expect(await apply([{ deployment: 'half', service, jobs }])).toMatch(/^3 .*exceeded quota/s);
  await eventually(
    async () => expect(await run('why half')).toContain('after a part of it was applied'),
    { deadlineMs: 90_000 },
  );
  expect(await apply([{ deployment: 'half' }])).toMatch(/^0 .*is healthy/s);
  expect(await send('GET', '/services/half')).toMatchObject({ code: 404 });
});
