/** Checks docker-compose.yml and deploy/compose, without a container engine. */
import { readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { run, temporaryFolder } from '@windlass/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { appCharts, repositoryDir } from './testing/charts.ts';
import { readCompose } from './testing/compose.ts';

const read = (path: string) => readFileSync(join(repositoryDir, path), 'utf8');
const root: { readonly version: string } = JSON.parse(read('package.json'));

const compose = readCompose();
const own = readCompose({ WINDLASS_KUBECONFIG: 'staging.kubeconfig' });
const findBuilder = (image: string | undefined) =>
  Object.values(compose.services).find((each) => each.image === image && each.build);

/** The same value as in the chart, and as the Dockerfile recommends for the lock manager. */
const semiSpace = '--max-semi-space-size=16';

/** The rows of an app in the reference: its own, and the common ones that apply to it. */
function readSettings(app: string): string {
  const [, common = '', ...sections] = read('docs/reference/settings.md').split('\n## ');
  const shared = common.split('\n').filter((row) => {
    const apps = row.split(' | ').at(-1) ?? '';
    return apps.startsWith('all') !== apps.includes(app);
  });
  return [...shared, ...sections.filter((each) => each.startsWith(app))].join('\n');
}

describe('docker-compose.yml', () => {
  it('runs the single pod twice, with valid settings', () => {
    const parts = appCharts.map(readSettings);
    for (const name of ['app', 'app-replica']) {
      const service = compose.services[name];
      expect(service?.image).toBe('kubedb-dbaas:latest');
      for (const setting of Object.keys(service?.environment ?? {})) {
        expect(parts.join('')).toContain(`| \`${setting.replace('TOKEN_FILE', 'TOKEN')}\``);
      }
    }
  });

  it('runs a cluster of three lock managers, each with its own volume', () => {
    const names = [0, 1, 2].map((index) => `lockmgr-${index}`);
    const peers = names.map((name) => `${name}=${name}:9090`).join();
    const table = readSettings('lockmgr-node');
    for (const name of names) {
      const { depends_on, environment, healthcheck, image, volumes } = compose.services[name] ?? {};
      expect(image).toBe(`windlass/lockmgr-node:${root.version}`);
      expect(findBuilder(image)?.build?.args).toEqual({ APP: 'lockmgr-node' });
      expect(healthcheck?.test.join(' ')).toContain('/ready');
      expect(depends_on).toEqual({
        'prepare-volumes': { condition: 'service_completed_successfully' },
      });
      const { NODE_OPTIONS, ...settings } = environment ?? {};
      expect(NODE_OPTIONS).toBe(semiSpace);
      expect(settings).toMatchObject({ NODE_NAME: name, LOCKMGR_PEERS: peers });
      for (const setting of Object.keys(settings)) {
        expect(table).toContain(`| \`${setting.replace(/_FILE$/, '')}\``);
      }
      // No publicly known token.
      expect(settings).not.toHaveProperty('PEER_TOKEN');
      expect(volumes).toEqual([
        `${name}:${settings['DATA_FOLDER']}`,
        'lockmgr-token:/run/lockmgr:ro',
      ]);
      expect(compose.volumes).toHaveProperty(name);
      expect(compose.services['prepare-volumes']?.volumes?.join()).toContain(`${name}:`);
    }
  });

  it('runs two lease consumers with the same stand-ins as the tests', () => {
    const table = readSettings('lease-consumer');
    for (const name of ['lease-consumer-0', 'lease-consumer-1']) {
      const { depends_on, environment = {}, healthcheck, image } = compose.services[name] ?? {};
      expect(image).toBe(`windlass/lease-consumer:${root.version}`);
      expect(findBuilder(image)?.build?.args).toEqual({ APP: 'lease-consumer' });
      expect(healthcheck?.test.join(' ')).toContain('/ready');
      expect(Object.keys(depends_on ?? {}).toSorted()).toEqual(['dynamodb', 'kinesis', 'nats']);
      expect(environment['WORKER_ID']).toBe(name);
      const ofTheSdk = /^AWS_(ENDPOINT_URL_(KINESIS|DYNAMODB)|ACCESS_KEY_ID|SECRET_ACCESS_KEY)$/;
      for (const setting of Object.keys(environment).filter((each) => !ofTheSdk.test(each))) {
        expect(table).toContain(`| \`${setting}\``);
      }
    }
    const { dependencies } = JSON.parse(read('libs/shared/testkit/package.json'));
    for (const [service, npmPackage] of [
      ['kinesis', 'kinesis-local'],
      ['dynamodb', 'dynalite'],
    ] as const) {
      const { build, image } = compose.services[service] ?? {};
      const version: unknown = dependencies[npmPackage];
      expect(build?.args).toMatchObject({ PACKAGE: npmPackage, VERSION: version });
      expect(image).toBe(`windlass/${npmPackage}:${String(version)}`);
    }
  });

  it('starts the apps only after the migrations', () => {
    for (const app of ['app', 'app-replica']) {
      expect(compose.services[app]?.depends_on).toMatchObject({
        migrations: { condition: 'service_completed_successfully' },
      });
    }
  });

  it.each([compose, own])('builds each of our images once, and never pulls it', ({ services }) => {
    const ours = Object.values(services).filter(({ image }) => !/^(nats|postgres):/.test(image));
    for (const { image, build, pull_policy } of ours) {
      expect([image, pull_policy]).toEqual([image, build === undefined ? 'never' : 'build']);
      expect(ours.filter((each) => each.image === image && each.build)).toHaveLength(1);
    }
  });

  it.each([compose, own])('publishes ports only on loopback', ({ services }) => {
    const ports = Object.values(services).flatMap((service) => service.ports ?? []);
    expect(ports).toContain('127.0.0.1:8000:8000');
    expect(ports.filter((port) => !port.startsWith('127.0.0.1:'))).toEqual([]);
  });

  it('publishes both ends of a stream, on the ports of the guide for streams', () => {
    expect(compose.services['kinesis']?.ports).toEqual(['127.0.0.1:4568:4567']);
    expect(compose.services['nats']?.ports).toEqual(['127.0.0.1:4222:4222']);
  });

  it("gives the app another user of PostgreSQL than the tables' owner", () => {
    const migrations = compose.services['migrations']?.environment;
    const url = compose.services['app']?.environment?.['DATABASE_URL'];
    expect(url).toBe(migrations?.['APPS_DATABASE_URL']);
    expect(url).not.toBe(migrations?.['DATABASE_URL']);
  });

  it('connects to the database that the server creates, with a choice of sslmode', () => {
    const { pathname, search } = new URL(
      compose.services['app']?.environment?.['DATABASE_URL'] ?? '',
    );
    expect(pathname).toBe(`/${compose.services['postgresql']?.environment?.['POSTGRES_DB']}`);
    expect(search).toBe('?sslmode=disable');
  });

  it('ignores KUBECONFIG', () => {
    expect(readCompose({ KUBECONFIG: '/production' })).toEqual(compose);
  });

  it("shares no saved state between the simulated cluster and the user's", () => {
    for (const name of ['postgresql', 'nats', 'app']) {
      const [simulated, real] = [compose, own].map(({ services }) => services[name]?.volumes?.[0]);
      expect(real).not.toBe(simulated);
    }
    expect(own.services['app']?.environment?.['DATABASE_URL']).not.toBe(
      compose.services['app']?.environment?.['DATABASE_URL'],
    );
    expect(own.services['cluster']?.build).toBeUndefined();
  });
});

describe('copy-kubeconfig.sh', () => {
  const toKubeconfig = (token: string, ...servers: readonly string[]) => ({
    clusters: servers.map((server) => ({ cluster: { server, 'tls-server-name': 'other' } })),
    users: [{ user: { token } }],
  });

  function prepare() {
    const folder = temporaryFolder();
    onTestFinished(folder.remove);
    const file = join(folder.path, 'own');
    return {
      copy: (text: string) => {
        writeFileSync(file, text);
        const script = join(repositoryDir, 'deploy/compose/copy-kubeconfig.sh');
        return run('sh', [script, file, folder.path, String(userInfo().uid)]);
      },
      readCopy: () => parse(readFileSync(join(folder.path, 'kubeconfig'), 'utf8')),
    };
  }

  it('accepts new credentials for the same cluster, but no other cluster', async () => {
    const { copy, readCopy } = prepare();
    const renewed = toKubeconfig('new', 'https://staging:6443');
    const first = await copy(stringify(toKubeconfig('old', 'https://staging:6443')));
    expect([first.exitCode, (await copy(JSON.stringify(renewed))).exitCode]).toEqual([0, 0]);
    expect(await copy(stringify(toKubeconfig('new', 'https://production')))).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('the saved data belongs to https://staging:6443'),
    });
    expect(readCopy()).toEqual(renewed);
  });

  it.each(['exec: {command: aws}', 'client-key: client.key'])(
    'rejects a user with %s',
    async (user) => {
      const text = `clusters: [{cluster: {server: 'https://staging'}}]\nusers: [{user: {${user}}}]`;
      expect((await prepare().copy(text)).stderr).toContain('a login plugin or another file');
    },
  );

  it.each([
    [[], 'exactly one cluster'],
    [['https://staging', 'https://production'], 'exactly one cluster'],
    [['https://127.0.0.1:6443'], "containers can't reach"],
  ])('rejects the servers %j', async (servers, message) => {
    expect(await prepare().copy(stringify(toKubeconfig('token', ...servers)))).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining(message),
    });
  });
});
