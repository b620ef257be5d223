/** Each document of a file is judged against the state that the earlier ones leave. */
import {
  eventually,
  type KubeRequester,
  kubeRequester,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { startPod } from '../../testing/pod.ts';
import { recountQuota } from '../../testing/quota.ts';
import { runWindlass } from '../../testing/run.ts';
import { startWebhook } from '../../testing/search/admission.ts';

const cleanups = new AsyncDisposableStack();
let kube: KubeRequester;
let [url, namespace] = ['', ''];

beforeAll(async () => {
  const servers = await Promise.all([testPostgres(), testNats(), testKubernetes({ kubedb: true })]);
  for (const { drop } of servers) cleanups.defer(drop);
  const [database, nats, cluster] = servers;
  namespace = cluster.namespace;
  kube = cleanups.adopt(kubeRequester(cluster.kubeconfigPath), ({ close }) => close());
  const labels = { 'windlass.dev/team': namespace };
  const annotations = { 'windlass.dev/users': 'ada', 'windlass.dev/hosts': '*.example.com' };
  await send('PATCH', '', { metadata: { labels, annotations } });
  // It lets simulated pods start without their claims.
  cleanups.defer(await startWebhook(kube, namespace, new Map()));
  const classes = '/apis/storage.k8s.io/v1/storageclasses';
  await kube.send('POST', classes, { metadata: { name: namespace }, provisioner: 'example.com/a' });
  cleanups.defer(async () => void (await kube.send('DELETE', `${classes}/${namespace}`)));
  const settings = { KUBECONFIG: cluster.kubeconfigPath, RATE_LIMIT_MAX: '0' };
  ({ url } = cleanups.adopt(await startPod(database, nats, settings), ({ stop }) => stop()));
  await eventually(async () => (await run('apply --dry-run', app('first'))).startsWith('0 '));
});

afterAll(() => cleanups.disposeAsync());

/** Runs a command with a file. Returns the exit code, followed by all output. */
async function run(line: string, ...items: object[]) {
  const env = { WINDLASS_URL: url, WINDLASS_USER: 'ada', WINDLASS_NAMESPACE: namespace };
  const result = await runWindlass(`${line} -f -`, env, JSON.stringify({ items }));
  return `${result.code} ${result.stdout}${result.stderr}`;
}

function send(method: string, path: string, body?: object) {
  return kube.send(method, `/api/v1/namespaces/${namespace}${path}`, body);
}

async function hasClaim(name: string) {
  return (await send('GET', `/persistentvolumeclaims/${name}`)).status === 200;
}

function app(deployment: string, ...parts: object[]): object {
  const base = {
    image: 'shop:1',
    strategy: { type: 'Recreate' },
    labels: { volumes: 'simulated' },
  };
  return Object.assign({ deployment }, base, ...parts);
}

const mounts = (claimName: string) => ({
  volumes: [{ name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName } }],
});

const declares = (name: string, more = {}) => ({
  ...mounts(name),
  volumeClaims: [{ name, size: '1Gi', storageClassName: namespace, ...more }],
});

const shareable = { accessMode: 'ReadWriteMany' };
const silent = /^0 (?!.*warning)/s;

it('warns that two new deployments share a new ReadWriteOnce claim', async () => {
  const warning =
    /^0 .*warning: deployment b: .* ReadWriteOnce, but the deployment a mounts it too/s;
  for (const second of [mounts('once'), declares('once')]) {
    const output = await run('apply --dry-run', app('a', declares('once')), app('b', second));
    expect(output).toMatch(warning);
    expect(output.match(/warning/g)).toHaveLength(1);
  }
  const shared = declares('once', shareable);
  expect(await run('apply --dry-run', app('a', shared), app('b', shared))).toMatch(silent);
});

it('changes nothing if two documents disagree about a new claim', async () => {
  const file = [app('a', declares('odd')), app('b', declares('odd', shareable))];
  expect(await run('apply', ...file)).toMatch(/^3 .*accessMode must be ReadWriteOnce/s);
  expect(await hasClaim('odd')).toBe(false);
});

it('lets a claim pass from one deployment to the next', async () => {
  expect(await run('apply', app('giver', declares('baton')))).toMatch(silent);
  const stopped = app('giver', declares('baton'), { replicas: 0 });
  expect(await run('apply --dry-run', stopped, app('taker', mounts('baton')))).toMatch(silent);
  expect(await run('apply --dry-run', app('taker', mounts('baton')))).toContain('mounts it too');
});

it('only warns about an unmounted claim if no document of the file mounts it', async () => {
  const owner = app('host', { volumeClaims: declares('guest', shareable).volumeClaims });
  expect(await run('apply --dry-run', owner, app('other'))).toContain("guest isn't mounted");
  expect(await run('apply', owner, app('visitor', mounts('guest')))).toMatch(silent);
});

it('rejects the switch to a claim that an earlier document creates', async () => {
  const file = (name: string) => [
    app('owner', { volumeClaims: declares(name, shareable).volumeClaims }),
    app('reader', mounts(name)),
  ];
  await run('apply', ...file('pages'));
  expect(await run('apply', ...file('sheets'))).toMatch(
    /^3 .*deployment reader.*to the claim sheets, which is new and empty.*--accept-risk/s,
  );
  expect(await hasClaim('sheets')).toBe(false);
});

it('rejects a database that is renamed throughout the file, until the risk is accepted', async () => {
  const database = (name: string) => ({ database: name, engine: 'postgres' });
  const uses = (name: string) =>
    app('shop', { env: [{ name: 'DB', database: { name, key: 'host' } }] });
  expect(await run('apply', database('orders'), uses('orders'))).toMatch(silent);
  expect(await run('apply --dry-run', database('extra'), uses('orders'))).toMatch(silent);

  const renamed = [database('sales'), uses('sales')];
  expect(await run('apply', ...renamed)).toMatch(
    /^3 .*from the database orders to the database sales, which is new and empty.*--accept-risk/s,
  );
  expect(await run('apply --dry-run', database('sales'))).toContain('would be created');
  expect(await run('apply --dry-run --accept-risk', ...renamed)).toMatch(/^0 .*warning: .*sales/s);

  // Its owner may have filled a database that was created separately.
  await run('apply', database('sales'));
  expect(await run('apply --dry-run', ...renamed)).toMatch(silent);
});

it('checks all of a document that takes over the host of an earlier one', async () => {
  const readinessProbe = { tcpSocket: { port: 80 } };
  const served = { readinessProbe, service: { ports: [{ name: 'http', port: 80 }] } };
  const published = { ...served, ingress: { host: 'relay.example.com' } };
  await run('apply', app('old', published), app('new', served));
  const odd = [
    app('old', served, declares('relay')),
    app('new', published, declares('relay', shareable)),
  ];
  expect(await run('apply', ...odd)).toMatch(/^3 .*accessMode must be/s);
  expect(await run('apply --dry-run', app('old', published))).toContain('unchanged');

  // Like the webhook of ingress-nginx, this rejects a second Ingress for the host.
  const hard = { 'count/ingresses.networking.k8s.io': 1 };
  await send('POST', '/resourcequotas', { metadata: { name: 'hosts' }, spec: { hard } });
  onTestFinished(async () => void (await send('DELETE', '/resourcequotas/hosts')));
  await eventually(async () => (await send('GET', '/resourcequotas/hosts')).text.includes('used'));
  for (const taker of [app('new', published), app('newer', published)])
    expect(await run('apply --dry-run', app('old', served), taker)).toMatch(/^0 /);
});

it('only lets a document take a host that the file gives up', async () => {
  const served = {
    readinessProbe: { tcpSocket: { port: 80 } },
    service: { ports: [{ port: 80 }] },
  };
  const at = (host: string) => ({ ...served, ingress: { host: `${host}.example.com` } });
  await run('apply', app('leaver', at('given')), app('keeper', at('kept')));
  const moved = app('leaver', served);
  expect(await run('apply --no-wait', moved, app('heir', at('kept')))).toMatch(
    /^3 .*deployment heir.*ingress.host is used .* keeper/s,
  );
  expect(await run('apply --dry-run', app('leaver', at('given')))).toContain('unchanged');
  expect(await run('apply --accept-risk', moved, app('heir', at('given')))).toMatch(/^0 /);
});

it('knows the service account that an earlier document creates', async () => {
  const account = { serviceAccountName: 'robot' };
  const file = [app('a', account, { createServiceAccount: true }), app('b', account)];
  expect(await run('apply --dry-run', ...file)).toMatch(silent);
});

it('only says that a shared claim was not deleted if it stays', async () => {
  const file = ['c', 'd', 'e'].map((name) => app(name, declares('photos', shareable)));
  expect(await run('apply', ...file)).toMatch(silent);
  const remove = 'delete --delete-data --yes';
  expect(await run(remove, ...file.slice(2))).toMatch(/^0 .*photos was not deleted/s);
  expect(await run(remove, ...file.slice(0, 2))).toMatch(silent);
  expect(await hasClaim('photos')).toBe(false);
});

it('rejects the removed field `earlier`', async () => {
  const response = await fetch(`${url}/api/v1/deployments/eager.${namespace}`, {
    method: 'PUT',
    headers: { 'x-user-id': 'ada', 'content-type': 'application/json' },
    body: JSON.stringify({ image: 'shop:1', earlier: { effects: [], newDatabases: [] } }),
  });
  expect(await response.json()).toMatchObject({ status: 400, errors: [{ field: 'earlier' }] });
});

// These come last, because the quota rejects pods without a request.
describe('under a ResourceQuota', () => {
  const needs = (memory: string) => ({ resources: { requests: { memory } } });

  async function waitUntilUsed(memory: string) {
    await eventually(async () => {
      const used = await recountQuota(kube, namespace, 'small');
      expect(used['requests.memory']).toBe(memory);
    });
  }

  beforeAll(async () => {
    await run('apply', app('large', needs('600Mi')), app('little', needs('100Mi')));
    const services = JSON.parse((await send('GET', '/services')).text).items.length + 1;
    const hard = { 'requests.memory': '1Gi', 'requests.storage': '100Gi', services };
    await send('POST', '/resourcequotas', { metadata: { name: 'small' }, spec: { hard } });
    await waitUntilUsed('700Mi');
  });

  it('rejects a request that would stop the only pod', async () => {
    expect(await run('apply', app('little', needs('4Gi')))).toMatch(
      /^3 .*ResourceQuota small.*stop all ready pods.*--accept-risk/s,
    );
  });

  it('warns about pods that only fit alone', async () => {
    const file = [app('one', needs('200Mi')), app('two', needs('200Mi'))];
    expect(await run('apply --dry-run', ...file.slice(1))).toMatch(silent);
    expect(await run('apply --dry-run', ...file)).toMatch(/warning: deployment two.*Quota small/);
  });

  it('rejects an outage that an earlier document causes, before the first change', async () => {
    const file = [app('one', needs('300Mi')), app('little', needs('200Mi'))];
    expect(await run('apply', ...file)).toMatch(/^3 .*deployment little.*stop all ready pods/s);
    expect(await run('apply --dry-run', ...file.slice(0, 1))).toContain('would be created');
  });

  it('rejects claims that only fit alone, before the first change', async () => {
    const stores = (name: string) => app(name, needs('1Mi'), declares(name, { size: '60Gi' }));
    expect(await run('apply', stores('left'), stores('right'))).toMatch(
      /^3 .*deployment right.*ResourceQuota small.*60Gi more of requests.storage/s,
    );
    expect(await hasClaim('left')).toBe(false);
  });

  it('rejects Services that only fit alone', async () => {
    const served = (name: string) =>
      app(name, needs('1Mi'), { service: { ports: [{ port: 80 }] } });
    expect(await run('apply --dry-run', served('right'))).toMatch(/^0 /);
    expect(await run('apply', served('left'), served('right'))).toMatch(
      /^3 .*deployment right.*ResourceQuota small.*1 more of services/s,
    );
  });

  it('counts nothing for a rejected document', async () => {
    const output = await run('apply --dry-run', app('one', needs('4Gi')), app('two', needs('1Mi')));
    expect(output).toMatch(/^3 (?!.*warning).*can never fit/s);
  });

  it('counts what an assumed deletion frees', async () => {
    const toName = (name: string) => `${name}.${namespace}`;
    const body = { image: 'shop:1', strategy: { type: 'Recreate' }, ...needs('800Mi') };
    const documents = [{ kind: 'deployment', name: toName('little'), body }];
    const check = async (assumeDeleted: string[]) => {
      const response = await fetch(`${url}/api/v1/files?dryRun=server`, {
        method: 'POST',
        headers: { 'x-user-id': 'ada', 'content-type': 'application/json' },
        body: JSON.stringify({ documents, assumeDeleted }),
      });
      return response.json();
    };
    expect(await check([])).toMatchObject({ valid: false });
    expect(await check([toName('large')])).toMatchObject({
      valid: true,
      documents: [{ warnings: [] }],
    });
  });

  it('accepts a file that frees room before it uses it', async () => {
    const file = [app('large', needs('600Mi'), { replicas: 0 }), app('little', needs('800Mi'))];
    expect(await run('apply --dry-run', ...file.slice(1))).toMatch(/^3 /);
    expect(await run('apply', ...file)).toMatch(silent);
    await waitUntilUsed('800Mi');
  });
});
