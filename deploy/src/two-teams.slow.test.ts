/** The files of docs/getting-started/two-teams.md, on a real API server without running pods. */
import { join } from 'node:path';
import { required } from '@windlass/base';
import {
  locateServers,
  ownServer,
  run,
  runExample,
  shellExamples,
  startKubernetes,
  succeed,
  temporaryFolder,
} from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { chartDir, parseManifests, repositoryDir } from './testing/charts.ts';
import { createKubectl } from './testing/kubectl.ts';
import { getContainer, getEnvironment, type Manifest } from './testing/manifest.ts';
import { defineObjectStores } from './testing/object-stores.ts';

const valuesFile = await readGuideFile('values.yaml');

/** Runs the guide's commands that set the variables and write this file, and returns its text. */
async function readGuideFile(name: 'values.yaml' | 'realm.json'): Promise<string> {
  const examples = shellExamples('docs/getting-started/two-teams.md');
  const variables = examples.find((each) => each.startsWith('registry='));
  const writing = examples.find((each) => each.includes(`cat > ${name}`));
  const script = [
    required(variables, "the guide's variables"),
    `{\n${required(writing, `the commands that write ${name}`)}} > /dev/null`,
    `cat ${name}`,
  ];
  const folder = temporaryFolder();
  try {
    return await runExample(script.join('\n'), { cwd: folder.path });
  } finally {
    folder.remove();
  }
}

function runHelm(...args: readonly string[]): Promise<string> {
  const release = ['windlass', chartDir('platform'), '--namespace=windlass', '--values=-'];
  return succeed(locateServers().path('helm'), [...args, ...release], { input: valuesFile });
}

it("creates the teams' namespaces with their members", { timeout: 400_000 }, async () => {
  // The guide's namespaces have fixed names, so they can't be in the shared cluster.
  const cluster = await ownServer(startKubernetes, { nodesCount: 0 });
  onTestFinished(cluster.drop);
  const { kubeconfigPath } = cluster.current();
  const kubectl = createKubectl(kubeconfigPath);
  await defineObjectStores(kubectl);
  await runHelm('install', `--kubeconfig=${kubeconfigPath}`, '--create-namespace', '--no-hooks');

  const list = await kubectl(['get', 'namespaces', '-l=windlass.dev/team', '-o=json']);
  const namespaces: readonly Manifest[] = JSON.parse(list).items;
  const rows = namespaces.map(({ metadata: { name, labels, annotations } }) => [
    name,
    labels?.['windlass.dev/team'],
    annotations?.['windlass.dev/groups'],
    annotations?.['windlass.dev/deployer-groups'],
  ]);
  const previewOwners = '["/shop-leads","/shop-developers"]';
  expect(rows).toEqual([
    ['blog', 'blog', '["/blog-leads"]', '["/blog-developers"]'],
    ['shop', 'shop', '["/shop-leads"]', '["/shop-developers"]'],
    ...[1, 2, 3, 4, 5].map((number) => [`shop-preview-${number}`, 'shop', previewOwners, '[]']),
  ]);
  const quotas = await kubectl(['get', 'quota', '-A', '-o=jsonpath={..metadata.namespace}']);
  expect(quotas.split(' ').toSorted()).toEqual(rows.map(([name]) => name));
});

it.each(['api', 'worker'])('the %s accepts its settings', async (app) => {
  const objects = parseManifests(await runHelm('template'));
  const deployment = objects.find(
    ({ kind, metadata }) => kind === 'Deployment' && metadata.name === `windlass-${app}`,
  );
  const variables = Object.entries(getEnvironment(getContainer(required(deployment, app))));
  // Only a pod has the files of its Secrets.
  const settings = Object.fromEntries(variables.filter(([name]) => !name.endsWith('_FILE')));
  const program = `
    import { loadSettings } from '@windlass/config';
    import { settings } from './src/config.ts';
    loadSettings(settings, { argv: [], env: process.env });`;
  const outcome = await run(process.execPath, ['--input-type=module', '--eval', program], {
    cwd: join(repositoryDir, 'apps', app),
    env: { ...settings, DATABASE_URL: 'postgres://windlass@postgres/windlass' },
  });
  expect(outcome).toMatchObject({ exitCode: 0, stderr: '' });
});

it('only names users and groups that the realm has', async () => {
  const { teams, api } = parse(valuesFile);
  const realm: { groups: { name: string }[]; users: { email: string }[] } = JSON.parse(
    await readGuideFile('realm.json'),
  );
  const named = new Set(JSON.stringify(teams).match(/(?<=")\/[^"]+/g));
  expect(named).toEqual(new Set(realm.groups.map(({ name }) => `/${name}`)));
  expect(realm.users.map(({ email }) => email)).toContain(api.settings.ADMIN_USERS[0]);
});
