/** What each supported version of Helm must do. */
import { expect, it } from 'vitest';
import {
  appCharts,
  chartNames,
  testedHelm as helm,
  lint,
  render,
  tryRender,
} from './testing/charts.ts';
import { getContainer, getEnvironment, getPodSpec, only } from './testing/manifest.ts';

const filesDir = '/etc/windlass';

it.each([...chartNames, 'platform'] as const)('%s passes lint', async (chart) => {
  const { exitCode, stdout, stderr } = await lint(chart, helm);
  expect({ exitCode, said: stdout + stderr }).toMatchObject({ exitCode: 0 });
});

it.each(appCharts)('%s renders its defaults and the example values of a region', async (chart) => {
  const kinds = (await render(chart, { helm })).map(({ kind }) => kind).sort();
  expect(kinds.filter((kind) => !kind.includes('Role'))).toEqual([
    'Deployment',
    'Pod',
    'PodDisruptionBudget',
    'Service',
    'ServiceAccount',
  ]);
  const regional = await render(chart, { helm, region: true });
  expect(regional.map(({ kind }) => kind)).toContain('NetworkPolicy');
  for (const { metadata } of regional) {
    expect(metadata.labels).toMatchObject({ 'windlass.dev/region': 'eu-west-1' });
  }
});

it('turns settings into environment variables, and secrets and files into files', async () => {
  const deployment = only(
    await render('api', {
      helm,
      setJson: ['settings.RATE_LIMIT_MAX=10000000'],
      set: [
        'settings.QUOTA_REPLICAS_MAX=2000000',
        'settings.IMAGE_VERSION_REQUIRED=true',
        'settings.IMAGE_ALLOW_LIST={ghcr.io/acme/**,nginx}',
        'secrets.NATS_TOKEN.secret=nats,secrets.NATS_TOKEN.key=token',
        'files.NATS_TLS_CA_FILE.configMap=ca,files.NATS_TLS_CA_FILE.key=ca.crt',
      ],
    }),
    'Deployment',
  );
  expect(getEnvironment(getContainer(deployment))).toEqual({
    HTTP_HOST: '::',
    HTTP_PORT: '8000',
    PROBES_PORT: '8001',
    SHUTDOWN_GRACE_MS: '20s',
    // From the downward API.
    POD_NAMESPACE: '',
    TRUSTED_PROXIES: '10.0.0.0/8',
    ALLOWED_HOSTS: 'localhost',
    CHART_RISKS: 'trusted-addresses',
    DATABASE_WAIT_IMAGE: getContainer(deployment).image,
    NATS_URL: 'nats://nats:4222',
    RATE_LIMIT_MAX: '10000000',
    QUOTA_REPLICAS_MAX: '2000000',
    IMAGE_VERSION_REQUIRED: 'true',
    IMAGE_ALLOW_LIST: 'ghcr.io/acme/**,nginx',
    DATABASE_URL_FILE: `${filesDir}/DATABASE_URL`,
    NATS_TOKEN_FILE: `${filesDir}/NATS_TOKEN`,
    NATS_TLS_CA_FILE: `${filesDir}/NATS_TLS_CA_FILE`,
  });
  expect(getPodSpec(deployment).volumes).toEqual([
    {
      name: 'files',
      projected: {
        defaultMode: 0o440,
        sources: [
          source('secret', 'windlass-database', 'url', 'DATABASE_URL'),
          source('secret', 'nats', 'token', 'NATS_TOKEN'),
          source('configMap', 'ca', 'ca.crt', 'NATS_TLS_CA_FILE'),
        ],
      },
    },
  ]);
});

it('names the values that it rejects', async () => {
  const { exitCode, stderr } = await tryRender('worker', {
    helm,
    set: ['settings.NONSENSE=1', 'settings.WORKER_ATTEMPTS_MAX=101', 'replica=3'],
  });
  expect(exitCode).not.toBe(0);
  for (const name of ['NONSENSE', '/settings/WORKER_ATTEMPTS_MAX', 'replica']) {
    expect(stderr).toContain(name);
  }
});

function source(kind: 'secret' | 'configMap', name: string, key: string, path: string) {
  return { [kind]: { name, items: [{ key, path }] } };
}
