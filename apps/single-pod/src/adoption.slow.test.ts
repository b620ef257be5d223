/** Adopts Deployments on a real API server, with the steps of docs/deployments/adopt.md. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  eventually,
  locateServers,
  runExample,
  shellExamples,
  temporaryFolder,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startPod } from './testing/pod.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- tests read any response
type Json = any;

const longWait = { deadlineMs: 60_000 };
const testdata = new URL('./testdata', import.meta.url).pathname;
const folder = temporaryFolder();
const stops: (() => Promise<unknown>)[] = [];
let api: string;
let namespace: string;
let kubeconfigPath: string;

beforeAll(async () => {
  const [database, nats, cluster] = await Promise.all([
    testPostgres(),
    testNats(),
    testKubernetes(),
  ]);
  ({ namespace, kubeconfigPath } = cluster);
  const env = { ADMIN_USERS: 'admin', BACKUP_ENCRYPTION_SECRET: `${namespace}/backups` };
  const pod = startPod('adopter', { database, nats, cluster }, env);
  stops.push(
    () => {
      pod.signal('SIGTERM');
      return pod.exited;
    },
    nats.drop,
    database.drop,
    () => kubectl(`delete pv ${namespace} --wait=false --ignore-not-found`),
    cluster.drop,
  );
  api = `${await pod.url()}/api/v1`;
}, 240_000);

afterAll(async () => {
  for (const stop of stops) await stop();
  folder.remove();
});

function shell(script: string): Promise<string> {
  const env = {
    KUBECONFIG: kubeconfigPath,
    KUBECACHEDIR: folder.path,
    WINDLASS_URL: new URL(api).origin,
    WINDLASS_USER: 'admin',
    api,
    as: 'X-User-ID: admin',
    json: 'Content-Type: application/json',
    ns: namespace,
    chart: join(testdata, 'chart'),
  };
  return runExample(script, { cwd: folder.path, env });
}

function kubectl(command: string): Promise<string> {
  return shell(`${locateServers().path('kubectl')} -n $ns ${command}`);
}

/** Runs the first example of the guides or the reference that contains this text. */
function step(text: string): Promise<string> {
  const pages = ['deployments/adopt', 'deployments/unadopt', 'reference/deployments'];
  const examples = pages.flatMap((page) => shellExamples(`docs/${page}.md`));
  const example = examples.find((each) => each.includes(text));
  if (example === undefined) throw new Error(`No page on adoption has an example with ${text}`);
  // Not every machine has jq. This one only knows the filter of the guide.
  const program =
    "const { spec, namespace } = require('./$2'); JSON.stringify({ ...spec, namespace })";
  const jq = `jq() { [ "$1" = '.spec + {namespace}' ] && node -p "${program}"; }`;
  return shell(`${jq}\n${example.trimStart()}`);
}

async function call(method: string, path: string, body?: object): Promise<Json> {
  const response = await fetch(`${api}/deployments/${path}`, {
    method,
    headers: { 'x-user-id': 'admin', ...(body && { 'content-type': 'application/json' }) },
    ...(body && { body: JSON.stringify(body) }),
  });
  return response.json();
}

/** Makes a change, and waits until the pods are healthy. */
async function rollOut(method: string, path: string, body?: object): Promise<Json> {
  const request = await call(method, `${path}?wait=rollout&timeoutSeconds=60`, body);
  expect(request).toMatchObject({ error: null, waited: { outcome: 'healthy' } });
  return request;
}

function saved(name: string): Json {
  return JSON.parse(readFileSync(join(folder.path, name), 'utf8'));
}

/** The Deployment, without the fields that Kubernetes maintains. */
async function deployment(name = 'web'): Promise<Json> {
  const { metadata, spec } = JSON.parse(await kubectl(`get deployment ${name} -o json`));
  const { 'deployment.kubernetes.io/revision': _revision, ...annotations } =
    metadata.annotations ?? {};
  return { uid: metadata.uid, labels: metadata.labels, annotations, spec };
}

/** The UIDs of the pods, as soon as exactly this many are ready. */
function podUids(selector: string, count: number): Promise<readonly string[]> {
  return eventually<string[]>(async () => {
    const { items } = JSON.parse(await kubectl(`get pods -l ${selector} -o json`));
    expect(items.map((pod: Json) => pod.status.phase)).toEqual(Array(count).fill('Running'));
    return items.map((pod: Json) => pod.metadata.uid);
  }, longWait);
}

function withImage(before: Json, container: number, image: string): Json {
  const after = structuredClone(before);
  after.spec.template.spec.containers[container].image = image;
  return after;
}

describe('a Deployment created with kubectl', { timeout: 240_000 }, () => {
  const selector = 'app=storefront';
  const neighbours = () => kubectl('get hpa,pdb,pvc -o jsonpath={.items[*].spec}');
  let original: Json;
  let originalNeighbours: string;
  let pods: readonly string[];

  it('keeps its pods, and is unchanged after unadopt', async () => {
    await shell(`sed s/NAMESPACE/$ns/ ${testdata}/kubectl.yaml | kubectl -n $ns apply -f -`);
    pods = await podUids(selector, 2);
    [original, originalNeighbours] = await Promise.all([deployment(), neighbours()]);

    const tried = JSON.parse(await step('adopt?dryRun'));
    expect(tried).toMatchObject({ valid: true, problems: [] });
    const paths = tried.diff.map(({ path }: Json) => path.split('[')[0]);
    expect(new Set(paths)).toEqual(new Set(['metadata.annotations', 'metadata.labels']));
    expect(await deployment()).toEqual(original);

    await step('adopt?wait=applied');
    expect(saved('adopted.json')).toMatchObject({
      type: 'CREATE',
      operation: 'ADOPT',
      status: 'SUCCESS',
      revision: 1,
    });
    expect(JSON.parse(await step('PUT'))).toMatchObject({
      revision: 1,
      waited: { outcome: 'healthy' },
    });
    // Now the cluster has been read, with all the fields that kubectl owns.
    expect(await call('PUT', 'web', saved('web.json'))).toMatchObject({ revision: 1 });
    expect((await deployment()).spec).toEqual(original.spec);

    await step('web-after.yaml');
    expect(await deployment()).toEqual(original);
    expect(await podUids(selector, 2)).toEqual(pods);
    expect(await call('GET', 'web')).toMatchObject({ code: 'not-found' });
  });

  it('has one identifier, which can differ from its name', async () => {
    const body = { namespace, name: 'web' };
    const ids = ['shop-a', 'shop-b', 'shop-c'];
    const responses = await Promise.all(
      ids.map((id) => call('POST', `${id}/adopt?wait=applied`, body)),
    );
    const outcomes = responses.map((response): string => response.code ?? response.status);
    expect(outcomes.toSorted()).toEqual(['SUCCESS', 'conflict', 'conflict']);
    await call('POST', `${ids[outcomes.indexOf('SUCCESS')]}/unadopt?wait=applied`);

    await rollOut('POST', 'shop/adopt', body);
    expect(await call('POST', 'shop/adopt', body)).toMatchObject({ code: 'conflict' });
    expect(await call('PUT', 'web', { image: 'evil:1' })).toMatchObject({ code: 'conflict' });
    expect(await call('GET', 'shop')).toMatchObject({ image: 'shop:1', readyReplicas: 2 });
  });

  it('shows its own pods, but not those of another Deployment with the same labels', async () => {
    await kubectl('run stranger --image=other:1 --labels=app=storefront,track=stable');
    const { items } = await call('GET', 'shop/pods');
    expect(items.map(({ image }: Json) => image)).toEqual(['shop:1', 'shop:1']);
    await kubectl('delete pod stranger');
  });

  it('gets a new image in one field, which a rollback restores', async () => {
    expect(await call('POST', 'shop/scale?wait=applied', { replicas: 3 })).toMatchObject({
      error: { code: 'autoscaled' },
    });
    await rollOut('PUT', 'shop', { ...saved('web.json'), image: 'shop:2' });
    const updated = await deployment();
    expect(updated.spec).toEqual(withImage(original, 1, 'shop:2').spec);
    expect(Object.keys(updated.labels)).not.toContain('app');

    await rollOut('POST', 'shop/rollback');
    expect((await deployment()).spec).toEqual(original.spec);
    expect(await neighbours()).toBe(originalNeighbours);
  });

  it('gets a Service with its own selector, which stays after unadopt', async () => {
    const service = { ports: [{ port: 80, targetPort: 8080 }] };
    await rollOut('PUT', 'shop', { ...saved('web.json'), service });
    await call('POST', 'shop/unadopt?wait=applied');
    expect(await deployment()).toEqual(original);
    const { metadata, spec } = JSON.parse(await kubectl('get service shop -o json'));
    expect(spec.selector).toEqual({ app: 'storefront', track: 'stable' });
    expect(JSON.stringify(metadata)).not.toContain('windlass');
    await kubectl('delete deployment,hpa web');
  });
});

describe('a Deployment managed by another tool', { timeout: 240_000 }, () => {
  /** Scales it from 1 to 2 pods, then updates it and rolls it back. */
  async function operate(selector: string, original: Json, pods: readonly string[]): Promise<void> {
    const scaled = { ...original, spec: { ...original.spec, replicas: 2 } };
    await rollOut('POST', `web.${namespace}/scale`, { replicas: 2 });
    expect(await podUids(selector, 2)).toEqual(expect.arrayContaining([...pods]));
    await shell(`sed 's/^image:.*/image: shop:2/; /^replicas:/d' web.yaml | windlass apply -f -`);
    expect((await deployment()).spec).toEqual(withImage(scaled, 0, 'shop:2').spec);
    await rollOut('POST', `web.${namespace}/rollback`);
    expect((await deployment()).spec).toEqual(scaled.spec);
  }

  it('can be adopted from Helm, and handed back', async () => {
    const selector = 'app.kubernetes.io/instance=web';
    await shell('helm -n $ns install web $chart --set image=shop:1,replicas=1');
    const pods = await podUids(selector, 1);
    const original = await deployment();
    expect((await call('POST', 'web/adopt', { namespace })).next).toMatchObject([
      { object: { from: 'helm' } },
    ]);
    await step('get values');
    await step('delete secret');
    await step('--from helm');
    await operate(selector, original, pods);

    const last = await podUids(selector, 2);
    writeFileSync(join(folder.path, 'web-values.yaml'), 'image: shop:1\nreplicas: 3\n');
    await step('--take-ownership');
    expect(await podUids(selector, 3)).toEqual(expect.arrayContaining([...last]));
    expect(await deployment()).toEqual({ ...original, spec: { ...original.spec, replicas: 3 } });
    await shell('helm -n $ns uninstall web --wait');
  });

  it('keeps the labels and annotations of Argo CD', async () => {
    await kubectl('create deployment web --image=shop:1');
    await kubectl('label deployment web argocd.argoproj.io/instance=web');
    const pods = await podUids('app=web', 1);
    const original = await deployment();
    const rejected = await call('POST', 'web/adopt', { namespace, from: 'helm' });
    expect(rejected.next).toMatchObject([{ object: { from: 'argocd' } }]);
    await step('--from argocd');
    await operate('app=web', original, pods);

    const last = await podUids('app=web', 2);
    await step('unadopt');
    expect(await deployment()).toEqual({ ...original, spec: { ...original.spec, replicas: 2 } });
    expect(await podUids('app=web', 2)).toEqual(last);
  });
});

describe('an adopted Deployment', { timeout: 240_000 }, () => {
  it('is not created again after kubectl has deleted it, but can be adopted again', async () => {
    const body = { namespace, name: 'cart' };
    await kubectl('create deployment cart --image=cart:1');
    await rollOut('POST', 'basket/adopt', body);
    await kubectl('delete deployment cart');
    await eventually(
      async () => expect((await call('GET', 'basket')).health).toBe('Missing'),
      longWait,
    );
    const scale = () => call('POST', 'basket/scale?wait=applied', { replicas: 2 });
    expect(await scale()).toMatchObject({ error: { code: 'object-missing' } });

    await kubectl('create deployment cart --image=cart:2');
    expect(await scale()).toMatchObject({ error: { code: 'object-missing' } });
    expect(await rollOut('POST', 'basket/adopt', body)).toMatchObject({
      revision: 4,
      spec: { image: 'cart:2' },
    });
    expect(await scale()).toMatchObject({ status: 'SUCCESS' });
    expect(await call('DELETE', 'basket?wait=applied')).toMatchObject({ status: 'SUCCESS' });
    expect(await kubectl('get deployment cart --ignore-not-found')).toBe('');
  });

  it('can have a name that is not valid for an identifier or a Service', async () => {
    const name = `www.${'long-'.repeat(14)}example.com`;
    await shell(`kubectl -n $ns create deployment site --image=site:1 --dry-run=client -o yaml |
      sed 's/^  name: site/  name: ${name}/' | kubectl -n $ns create -f -`);
    const { id } = await rollOut('POST', 'site/adopt', { namespace, name });
    await rollOut('PATCH', `requests/${id}`, { service: { ports: [{ port: 80 }] } });
    expect(await kubectl('get service site -o jsonpath={.spec.selector.app}')).toBe('site');
    await kubectl(`scale deployment ${name} --replicas=2`);
    await eventually(async () => expect((await call('GET', 'site')).replicas).toBe(2), longWait);
  });

  it("can't use the backup Secret in any container", async () => {
    await kubectl('create deployment spy --image=spy:1 --image=sidecar:1 --replicas=0');
    const sidecar = { name: 'sidecar', envFrom: [{ secretRef: { name: 'backups' } }] };
    const patch = JSON.stringify({ spec: { template: { spec: { containers: [sidecar] } } } });
    await kubectl(`patch deployment spy -p '${patch}'`);
    const original = await deployment('spy');
    const request = await call('POST', 'spy/adopt?wait=applied', { namespace, container: 'spy' });
    expect(request).toMatchObject({ error: { code: 'policy-violation' } });
    // It was never ours, so a deletion only frees the identifier.
    expect(await call('DELETE', 'spy?wait=applied')).toMatchObject({ status: 'SUCCESS' });
    expect(await deployment('spy')).toEqual(original);
  });

  it('can be a Deployment that Windlass created and later unadopted', async () => {
    await rollOut('PUT', 'blog', { image: 'blog:1' });
    const selector = 'app.kubernetes.io/name=blog';
    const pods = await podUids(selector, 1);
    await call('POST', 'blog/unadopt?wait=applied');
    const { labels, annotations } = await deployment('blog');
    expect({ labels, annotations }).toEqual({
      labels: { 'app.kubernetes.io/name': 'blog' },
      annotations: {},
    });
    const again = await call('PUT', 'blog?wait=applied', { image: 'blog:2' });
    expect(again).toMatchObject({ error: { code: 'foreign-object' } });
    await rollOut('POST', 'blog/adopt', { namespace });
    await rollOut('POST', 'blog/scale', { replicas: 2 });
    expect(await podUids(selector, 2)).toEqual(expect.arrayContaining([...pods]));
  });
});

it('uses the short name of name.namespace in the cluster', { timeout: 240_000 }, async () => {
  const identifier = `cart.${namespace}`;
  const spec = { image: 'cart:1', service: { ports: [{ port: 80 }] } };
  await rollOut('PUT', identifier, spec);
  const selector = { 'app.kubernetes.io/name': 'cart' };
  expect((await deployment('cart')).spec.template).toMatchObject({
    metadata: { labels: selector },
    spec: { containers: [{ name: 'cart' }] },
  });
  expect(JSON.parse(await kubectl('get service cart -o json')).spec).toMatchObject({ selector });
  expect(await rollOut('PUT', identifier, spec)).toMatchObject({ revision: 1 });
  expect(await call('GET', `${identifier}/export`)).toMatchObject({ spec, warnings: [] });
  expect(await call('PUT', 'cart', spec)).toMatchObject({ identifier, revision: 1 });
  await rollOut('PUT', identifier, { image: 'cart:1' });
  expect(await kubectl('get service cart --ignore-not-found')).toBe('');
  await call('POST', `${identifier}/unadopt?wait=applied`);
  await rollOut('POST', `${identifier}/adopt`, { namespace });
  // A rollout is healthy while the pod that it has replaced is still terminating.
  await eventually(async () =>
    expect((await call('GET', `${identifier}/pods`)).items).toHaveLength(1),
  );
});

it('keeps the files of each version, also without Windlass', { timeout: 240_000 }, async () => {
  mkdirSync(join(folder.path, 'wiki'));
  const save = (name: string, text: string) => writeFileSync(join(folder.path, 'wiki', name), text);
  const document = `image: "wiki:\${TAG}", revisionHistoryLimit: 1, files: [{path: /a, from: a}]`;
  save('wiki.yaml', `{deployment: wiki, ${document}}`);
  const apply = (content: string) => {
    save('a', content);
    return shell('windlass apply -f wiki/wiki.yaml --set TAG=1');
  };
  const listConfigMaps = async () =>
    JSON.parse(await kubectl('get configmaps -l windlass.dev/files=wiki -o json')).items;
  const readMounted = async () => {
    const { name } = (await deployment('wiki')).spec.template.spec.volumes[0].configMap;
    return (await listConfigMaps()).find(({ metadata }: Json) => metadata.name === name);
  };
  const first = `\uFEFFtag = "\${TAG}"\r\n`;
  await apply(first);
  const original = await deployment('wiki');
  const { metadata, ...configMap } = await readMounted();
  expect(configMap).toMatchObject({ immutable: true, data: { 'file-0': first } });
  expect(metadata.ownerReferences).toMatchObject([{ uid: original.uid }]);
  expect(await apply(first)).toContain('unchanged');

  await apply('second');
  await kubectl(`delete configmap ${metadata.name}`);
  await rollOut('POST', 'wiki/rollback', {});
  expect((await deployment('wiki')).spec).toEqual(original.spec);
  expect(await readMounted()).toMatchObject(configMap);

  // Kubernetes now deletes the second replica set, and the next change deletes its ConfigMap.
  const spec = { image: 'wiki:1', replicas: 1, revisionHistoryLimit: 1 };
  await rollOut('PUT', 'wiki', { ...spec, files: [{ path: '/a', content: 'third' }] });
  await eventually(async () => {
    await call('POST', 'wiki/scale?wait=applied', { replicas: 1 });
    const contents = (await listConfigMaps()).map(({ data }: Json) => data['file-0']);
    expect(contents.toSorted()).toEqual(['third', first]);
  });

  const before = await deployment('wiki');
  await call('POST', 'wiki/unadopt?wait=applied');
  await rollOut('POST', 'wiki/adopt', { namespace });
  const exported = await call('GET', 'wiki/export');
  expect(exported.spec).toEqual({
    preStopSleep: false,
    ...spec,
    files: [{ path: '/a', content: 'third' }],
  });
  await rollOut('PUT', 'wiki', { ...exported.spec, revisionHistoryLimit: 2 });
  expect((await deployment('wiki')).spec.template).toEqual(before.spec.template);
  await call('DELETE', 'wiki?wait=applied');
  await eventually(async () => expect(await listConfigMaps()).toEqual([]));
});
