/** Installs the CloudNativePG operator, in the version of tools/infra/cloudnative-pg. Needs Go. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '@windlass/base';
import { succeed } from '@windlass/testkit';
import { parseAllDocuments } from 'yaml';
import { apply, commandDeadlineMs, kubectl } from './cluster.ts';
import { images, root } from './settings.ts';

/** Returns a function that removes the operator, with all its databases. */
export async function installOperator(): Promise<() => Promise<void>> {
  const found = await kubectl('get', 'crd/clusters.postgresql.cnpg.io', '--ignore-not-found');
  assert(found === '', 'the cluster has no CloudNativePG yet, because the tests would delete it');
  const objects = await readManifest();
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
  await apply(...objects);
  return async () => {
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
    await kubectl('delete', 'clusters.postgresql.cnpg.io', '--all', '-A', '--cascade=foreground');
    await succeed('kubectl', ['delete', '--filename=-'], { input, deadlineMs: commandDeadlineMs });
  };
}

async function readManifest() {
  const folder = join(root, 'tools/infra/cloudnative-pg');
  const args = [
    '-C',
    folder,
    'mod',
    'download',
    '-json',
    'github.com/cloudnative-pg/cloudnative-pg',
  ];
  const { Dir, Version } = JSON.parse(await succeed('go', args, { deadlineMs: commandDeadlineMs }));
  const text = readFileSync(join(Dir, `releases/cnpg-${Version.slice(1)}.yaml`), 'utf8');
  return parseAllDocuments(text).map((document) => document.toJS());
}
