/** Installs CloudNativePG and its plugin for backups, in the versions of tools/infra. Needs Go. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '@windlass/base';
import { downloadSources, succeed, temporaryFolder } from '@windlass/testkit';
import { parseAllDocuments } from 'yaml';
import { apply, commandDeadlineMs, kubectl, podTimeout } from './cluster.ts';
import { images } from './settings.ts';

const namespace = 'cnpg-system';

/** Returns a function that removes the operator, with all its databases. */
export async function installOperator(): Promise<() => Promise<void>> {
  const found = await kubectl('get', 'crd/clusters.postgresql.cnpg.io', '--ignore-not-found');
  assert(found === '', 'the cluster has no CloudNativePG yet, because the tests would delete it');
  const { folder, version } = await downloadSources('cloudnative-pg');
  const objects = readManifest(join(folder, `releases/cnpg-${version.slice(1)}.yaml`));
  const { spec } = objects.find(({ kind }) => kind === 'Deployment');
  const [container] = spec.template.spec.containers;
  container.image = images.cnpg ?? container.image;
  container.env = [
    ...container.env.filter(({ name }: { name: string }) => name !== 'OPERATOR_IMAGE_NAME'),
    { name: 'OPERATOR_IMAGE_NAME', value: container.image },
    ...(images.cnpgPostgres ? [{ name: 'POSTGRES_IMAGE_NAME', value: images.cnpgPostgres }] : []),
  ];
  // With its limit of 100m, it misses its probes on a busy machine.
  container.resources = { requests: { cpu: '200m' } };
  const remove = await install(objects);
  return async () => {
    await kubectl('delete', 'clusters.postgresql.cnpg.io', '--all', '-A', '--cascade=foreground');
    await remove();
  };
}

/** Needs the operator. Returns a function that removes the Barman Cloud plugin. */
export async function installPlugin(): Promise<() => Promise<void>> {
  const { folder, version } = await downloadSources('plugin-barman-cloud');
  const objects = readManifest(join(folder, 'manifest.yaml')).filter(
    ({ apiVersion }) => !apiVersion.startsWith('cert-manager.io/'),
  );
  // The sources name the images of the development version.
  const toRelease = (image: string) => image.replace('-testing:main', `:${version}`);
  const { data } = objects.find(({ kind }) => kind === 'Secret');
  data.SIDECAR_IMAGE = btoa(images.barmanSidecar ?? toRelease(atob(data.SIDECAR_IMAGE)));
  const { spec } = objects.find(({ kind }) => kind === 'Deployment');
  const [container] = spec.template.spec.containers;
  container.image = images.barman ?? toRelease(container.image);
  container.resources = { requests: { cpu: '100m' } };
  const certificates = await Promise.all(['client', 'server'].map(createCertificate));
  const remove = await install([...objects, ...certificates]);
  await kubectl(
    '-n',
    namespace,
    'wait',
    'deployments',
    '--all',
    '--for=condition=Available',
    podTimeout,
  );
  return remove;
}

/** A self-signed certificate, in place of one from cert-manager. */
async function createCertificate(side: string): Promise<object> {
  const folder = temporaryFolder();
  const command = `req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -subj /CN=barman-cloud -addext subjectAltName=DNS:barman-cloud -addext extendedKeyUsage=${side}Auth`;
  await succeed('openssl', command.split(' '), { cwd: folder.path });
  const read = (file: string) => readFileSync(join(folder.path, file), 'base64');
  const data = { 'tls.key': read('tls.key'), 'tls.crt': read('tls.crt') };
  folder.remove();
  const metadata = { namespace, name: `barman-cloud-${side}-tls` };
  return { apiVersion: 'v1', kind: 'Secret', type: 'kubernetes.io/tls', metadata, data };
}

async function install(items: readonly object[]): Promise<() => Promise<void>> {
  await apply(...items);
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  const args = ['delete', '--ignore-not-found', '--filename=-'];
  return async () => {
    await succeed('kubectl', args, { input, deadlineMs: commandDeadlineMs });
  };
}

function readManifest(file: string) {
  return parseAllDocuments(readFileSync(file, 'utf8')).map((document) => document.toJS());
}
