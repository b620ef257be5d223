import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSettings } from '@windlass/config';
import { freePorts } from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import {
  getLockAddresses,
  lockManagerNames,
  memberEnvironment,
  standaloneEnvironment,
  toLockCluster,
} from './components/lock-managers.ts';
import {
  describePortProblem,
  listPortRequests,
  lockClusterProblem,
  makePlan,
  withoutSecrets,
} from './planning.ts';
import { choosePorts } from './ports/choose.ts';
import { preferredPorts, settingsFor, stackSettings } from './settings.ts';
import { repositoryDir, stackFolder } from './state/folder.ts';
import { appComponentNames, getComponentApp, portNames } from './state/plan.ts';

const settings = (env: Record<string, string>) => {
  const parsed = parseSettings(stackSettings, env);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value;
};

const toVariableName = (name: string) => `${name.replaceAll('-', '_').toUpperCase()}_PORT`;

describe('listPortRequests', () => {
  const parts = portNames.filter((name) => name !== 'app');

  it('prefers the usual ports if nothing is set', () => {
    expect(listPortRequests(settings({ LOCKMGRS: '1' }))).toEqual(
      parts.map((name) => ({
        name,
        preferred: preferredPorts[name],
        explicit: false,
        variable: toVariableName(name),
      })),
    );
  });

  it('requires only the port of the API for the single pod', () => {
    const requests = listPortRequests(
      settings({ SINGLE_POD: '1', API_PORT: '9000', WORKER_PORT: '9001' }),
    );
    expect(requests[0]).toEqual({
      name: 'app',
      preferred: 9000,
      explicit: true,
      variable: 'API_PORT',
    });
    expect(requests.filter(({ name }) => /^(?:api|worker)$/.test(name))).toEqual([]);
  });

  it('requires a port that is set, and names its variable', () => {
    const env = Object.fromEntries(
      parts.map((name, index) => [toVariableName(name), `${9000 + index}`]),
    );
    expect(listPortRequests(settings({ ...env, LOCKMGRS: '1' }))).toEqual(
      parts.map((name, index) => ({
        name,
        preferred: 9000 + index,
        explicit: true,
        variable: toVariableName(name),
      })),
    );
  });
});

describe('ONLY', () => {
  const listPorts = (env: Record<string, string>) =>
    listPortRequests(settingsFor(stackFolder('b'), settings(env))).map(({ name }) => name);

  it('leaves out the other systems, whatever their settings are', () => {
    const others = { LOCKMGRS: '1', REPLICAS: '2', KUBECONFIG: '/theirs' };
    expect(listPorts({ ...others, ONLY: 'locks' })).toEqual(['lockmgr', 'lockmgr-http']);
    const forStreams = ['nats', 'kinesis', 'dynamodb', 'streams'];
    expect(listPorts({ ...others, ONLY: 'streams' })).toEqual(forStreams);
  });

  it('names the systems that it accepts', () => {
    expect(() => settings({ ONLY: 'databases' })).toThrow('locks or streams');
  });
});

describe('several workers and watchers', () => {
  it('each get a port near that of the first copy', () => {
    const requests = listPortRequests(
      settings({ WORKERS: '3', WATCHERS: '2', WORKER_PORT: '9000', LOCKMGRS: '1' }),
    );
    const copies = requests.filter(({ name }) => /-[0-9]$/.test(name));
    expect(copies).toMatchObject([
      { name: 'worker-2', preferred: 9010, explicit: false },
      { name: 'worker-3', preferred: 9020, explicit: false },
      { name: 'watcher-2', preferred: 8092, explicit: false },
    ]);
  });

  it('are separate components of the plan', async () => {
    const plan = await makePlan(settings({ WORKERS: '3', WATCHERS: '2' }), {}, null);
    if (!plan.ok) throw new Error(JSON.stringify(plan.error));
    const names = appComponentNames(plan.value);
    const lockmgrs = ['lockmgr', 'lockmgr-2', 'lockmgr-3'];
    const others = ['api', 'worker', 'worker-2', 'worker-3', 'watcher', 'watcher-2', 'reconciler'];
    expect(names).toEqual([...others, ...lockmgrs]);
    expect(names.map(getComponentApp)).toEqual([
      'api',
      ...Array.from({ length: 3 }, () => 'worker'),
      ...Array.from({ length: 2 }, () => 'watcher'),
      'reconciler',
      ...lockmgrs.map(() => 'lockmgr'),
    ]);
    expect(new Set(names.map((name) => plan.value.ports[name])).size).toBe(names.length);
  });

  it('share one process with REPLICAS', async () => {
    const given = settings({ REPLICAS: '2', LOCKMGRS: '1' });
    const plan = await makePlan(settingsFor(stackFolder('b'), given), {}, null);
    if (!plan.ok) throw new Error(JSON.stringify(plan.error));
    expect(appComponentNames(plan.value)).toEqual(['app', 'app-2', 'lockmgr']);
    expect(plan.value.ports.api).toBe(plan.value.ports.app);
  });

  it.each([
    'api-2',
    'reconciler-2',
    'worker-1',
    'worker-10',
    'worker-',
    'lockmgr-http',
    'lockmgr-2-http',
    'nats',
    'kube-apiserver',
    'etcd-2',
  ])("doesn't count %s as an app", (name) => {
    expect(getComponentApp(name)).toBeNull();
  });
});

describe('the lock managers', () => {
  const cluster = { lockmgr: 9190, 'lockmgr-2': 9200, 'lockmgr-3': 9210 };

  it('are a cluster of three, each with its own port for gRPC and for probes', async () => {
    // A port that the user sets must be free, and 9190 may be in use.
    const [port] = await freePorts(1);
    const plan = await makePlan(settings({ LOCKMGR_PORT: String(port) }), {}, null);
    if (!plan.ok) throw new Error(JSON.stringify(plan.error));
    expect(lockManagerNames(plan.value)).toEqual(['lockmgr', 'lockmgr-2', 'lockmgr-3']);
    const http = ['lockmgr-http', 'lockmgr-2-http', 'lockmgr-3-http'];
    const ports = [...lockManagerNames(plan.value), ...http].map((name) => plan.value.ports[name]);
    expect(ports.every((port) => port !== undefined && port > 0)).toBe(true);
    expect(new Set(ports).size).toBe(6);
  });

  it('reuse the ports stored in their data, or fail to start', async () => {
    const requests = listPortRequests(settings({}), cluster);
    expect(requests.filter(({ isFixed }) => isFixed)).toMatchObject(
      Object.entries(cluster).map(([name, preferred]) => ({ name, preferred, explicit: true })),
    );
    const taken = await choosePorts(
      requests,
      {},
      { isFree: async (port) => port !== 9200, claim: async () => true, pickPort: () => 40_000 },
    );
    expect(taken).toMatchObject({ ok: false, error: [{ name: 'lockmgr-2', reason: 'fixed' }] });
  });

  it('keep their number and ports if they have data', () => {
    const five = { ...cluster, 'lockmgr-4': 9220, 'lockmgr-5': 9230 };
    const names = listPortRequests(settings({}), five).filter(({ name }) =>
      /^lockmgr[-0-9]*$/.test(name),
    );
    expect(names).toHaveLength(5);
    expect(lockClusterProblem(settings({}), five)).toBeNull();
    expect(lockClusterProblem(settings({ LOCKMGRS: '5', LOCKMGR_PORT: '9190' }), five)).toBeNull();
    expect(lockClusterProblem(settings({ LOCKMGRS: '3' }), five)).toMatch(/with LOCKMGRS=5/);
    expect(lockClusterProblem(settings({ LOCKMGR_PORT: '9090' }), five)).toMatch(/port 9190/);
  });

  it('run in several regions if REGIONS is set, and keep those regions', async () => {
    const plan = await makePlan(settings({ REGIONS: '3' }), {}, null);
    if (!plan.ok) throw new Error(JSON.stringify(plan.error));
    const { ports } = plan.value;
    const folder = stackFolder('test', '/x');
    const last = memberEnvironment(folder, plan.value, 'lockmgr-5');
    expect(last).toMatchObject({
      LOCKMGR_PEERS: `lockmgr-5=127.0.0.1:${ports['lockmgr-5']}`,
      REGION_ID: 'region-3',
      REGION_PEERS: `region-1=127.0.0.1:${ports['lockmgr-region']},region-2=127.0.0.1:${ports['lockmgr-4-region']}`,
      REGION_PORT: String(ports['lockmgr-5-region']),
      REGION_TOKEN: expect.any(String),
    });
    expect(getLockAddresses({ plan: plan.value })).toHaveLength(3);

    const saved = toLockCluster(plan.value);
    const names = listPortRequests(settings({}), saved).flatMap((request) =>
      request.isFixed ? request.name : [],
    );
    expect(names.toSorted()).toEqual(Object.keys(saved).toSorted());
    expect(lockClusterProblem(settings({ REGIONS: '3', LOCKMGRS: '3' }), saved)).toBeNull();
    expect(lockClusterProblem(settings({ REGIONS: '1' }), saved)).toMatch(/with REGIONS=3/);
  });

  it('do not run if the user provides lock managers', async () => {
    const env = { LOCKMGR_ADDRESS: 'locks.example:9090,locks.example:9091', LOCKMGRS: '5' };
    const plan = await makePlan(settings(env), {}, null, cluster);
    if (!plan.ok) throw new Error(JSON.stringify(plan.error));
    expect(lockManagerNames(plan.value)).toEqual([]);
    expect(plan.value.lockmgr).toEqual({
      kind: 'external',
      shown: 'locks.example:9090,locks.example:9091',
    });
    expect(getLockAddresses({ plan: plan.value })).toBeNull();
    expect(lockClusterProblem(settings(env), cluster)).toBeNull();
  });

  it('know each other, and have separate data', () => {
    const folder = stackFolder('test', '/x');
    const ports = { ...cluster, api: 1, worker: 2, watcher: 3 };
    const servers = { postgres: 5, nats: 6, kubernetes: 7, kinesis: 8, dynamodb: 9, streams: 10 };
    const others = { app: 0, reconciler: 11, operator: 12 };
    const plan = { ports: { ...ports, ...others, 'lockmgr-http': 4, ...servers } };
    const peers = 'lockmgr=127.0.0.1:9190,lockmgr-2=127.0.0.1:9200,lockmgr-3=127.0.0.1:9210';
    for (const [name, port] of Object.entries(cluster)) {
      expect(memberEnvironment(folder, plan, name)).toMatchObject({
        NODE_NAME: name,
        LOCKMGR_PEERS: peers,
        GRPC_PORT: String(port),
        DATA_FOLDER: `/x/.windlass/test/data/${name}`,
      });
    }
    expect(standaloneEnvironment(folder, 9090)).toMatchObject({
      LOCKMGR_PEERS: '',
      DATA_FOLDER: '/x/.windlass/test/data/lockmgr-alone',
    });
  });
});

describe('makePlan', () => {
  it("chooses no port for a user's server, and doesn't show its password", async () => {
    const DATABASE_URL = 'postgres://u:secret@db:5432/windlass';
    const plan = await makePlan(settings({ DATABASE_URL, KUBECONFIG: '/x' }), {}, 'context kind');
    expect(plan).toMatchObject({
      ok: true,
      value: {
        ports: { postgres: 0, kubernetes: 0 },
        postgres: { kind: 'external', shown: 'postgres://db:5432/windlass' },
        nats: { kind: 'own' },
        kubernetes: { kind: 'external', shown: 'context kind' },
      },
    });
    expect(JSON.stringify(plan)).not.toContain('secret');
  });
});

describe('describePortProblem', () => {
  it('names the variable to change', () => {
    const problem = { name: 'api', port: 8000, variable: 'API_PORT' } as const;
    expect(describePortProblem({ ...problem, reason: 'taken' }, 'b')).toMatch(
      /^API_PORT=8000: the port is in use/,
    );
    expect(describePortProblem({ ...problem, reason: 'fixed' }, 'b')).toMatch(
      /api can't use another one.*`make clean STACK=b`$/,
    );
    expect(describePortProblem({ ...problem, reason: 'repeated' }, 'b')).toMatch(
      /^API_PORT=8000: another component/,
    );
  });
});

describe('withoutSecrets', () => {
  it('shows where a server is, and no password', () => {
    const shown = withoutSecrets('postgres://user:secret@db.example:5433/windlass?password=other');
    expect(shown).toBe('postgres://db.example:5433/windlass');
    expect(withoutSecrets('nats://a:b@n1:4222, tls://n2:4222')).toBe(
      'nats://n1:4222,tls://n2:4222',
    );
  });
});

/** Rows of Markdown tables, without the padding of their cells. */
function tableRows(markdown: string): string[] {
  return markdown
    .split('\n')
    .filter((line) => line.startsWith('|') && !/^[|\s:-]+$/.test(line))
    .map((line) => line.split(/\s*\|\s*/).join('|'));
}

describe('docs/reference/make.md', () => {
  it('has an up-to-date table of settings', () => {
    const text = readFileSync(join(repositoryDir, 'docs/reference/make.md'), 'utf8');
    const all = Object.values(stackSettings.settings);
    const ports = all.filter(({ env }) => env.endsWith('_PORT'));
    expect(ports.filter(({ env }) => !text.includes(`\`${env}\``))).toEqual([]);
    const others = all.filter((each) => !ports.includes(each));
    const settings = others.map((each) => {
      const name = each.secret ? `\`${each.env}\`, \`${each.env}_FILE\`` : `\`${each.env}\``;
      const absent = each.absent.kind === 'required' ? 'required' : '';
      const fallback = each.defaultText === '' ? absent : `\`${each.defaultText}\``;
      return `|${name}|${each.type}|${fallback}|${each.description}|`;
    });
    const expected = ['|variable|value|default|what it does|', ...settings];
    const rows = tableRows(text);
    const begin = rows.indexOf(expected[0] ?? '');
    expect(rows.slice(begin, begin + expected.length)).toEqual(expected);
  });
});

describe('.env.example', () => {
  it('has the settings of the single pod, with their defaults', () => {
    const read = (path: string) => readFileSync(join(repositoryDir, path), 'utf8');
    const rows = [...read('docs/reference/installation.md').matchAll(/^\| `(\w+)` +\| `(\d+)`/gm)];
    expect(rows).toHaveLength(3);
    for (const [, name, value] of rows)
      expect(read('.env.example')).toContain(`${name}=${value}\n`);
  });
});
