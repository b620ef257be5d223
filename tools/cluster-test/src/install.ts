/** Installs the release by running the documented commands, and removes it again. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '@windlass/base';
import { shellExamples, succeed, temporaryFolder } from '@windlass/testkit';
import { parse, parseAllDocuments } from 'yaml';
import { apply, helm, kubectl, podTimeout, testLabel } from './cluster.ts';
import { images, root, settings } from './settings.ts';

/** Further arguments for `helm upgrade --install`, by the name of the release. */
type HelmArguments = Readonly<Record<string, readonly string[]>>;

export type RunOptions = {
  readonly helm?: HelmArguments;
  /** Example values in the commands, and what to use instead. */
  readonly replace?: Readonly<Record<string, string>>;
};

const installationGuide = 'docs/getting-started/install.md';
/** Selects the namespaces of the platform chart's `teams`. */
const chartTeams = '--selector=app.kubernetes.io/name=windlass-team';
/** The namespaces that the documented commands and our manifests create. */
const documentedNamespaces = [
  'windlass',
  'lockmgr-us-east',
  'lockmgr-us-west',
  'dep-manager',
  'kds-test',
];
/** What Windlass creates for its users. */
const workloads = [
  'deployments,services,ingresses',
  '--selector=app.kubernetes.io/managed-by=windlass',
];
/** An example may have several commands that wait for pods. */
const exampleDeadlineMs = 900_000;

/**
 * Runs the one shell example of a document that contains `text`, and returns its output. The
 * variables `registry`, `version` and `charts` are set as in docs/getting-started/install.md.
 */
export function runDocumented(
  document: string,
  text: string,
  options: RunOptions = {},
): Promise<string> {
  const replacements = {
    'registry.example.com': settings.registry,
    'version=0.1.0': `version=${settings.version}`,
    'windlass:password@postgres.example.com': 'windlass:windlass@postgres.dep-manager',
    'other-password@postgres.example.com': 'windlass-apps@postgres.dep-manager',
    'sslmode=verify-full': 'sslmode=disable',
    'nats.example.com': 'nats.dep-manager',
    ...options.replace,
  };
  let script = findExample(installationGuide, 'charts=oci:') + findExample(document, text);
  for (const [from, to] of Object.entries(replacements)) script = script.replaceAll(from, () => to);
  const args = ['--norc', '-euo', 'pipefail', '-c', `${wrapHelm(options.helm ?? {})}\n${script}`];
  return succeed('bash', args, { deadlineMs: exampleDeadlineMs });
}

function findExample(document: string, text: string): string {
  const [example, ...others] = shellExamples(document).filter((each) => each.includes(text));
  assert(example !== undefined && others.length === 0, `one example of ${document} has "${text}"`);
  return example;
}

/** A shell function that adds our arguments to the documented `helm upgrade --install NAME`. */
function wrapHelm(byRelease: HelmArguments): string {
  const cases = Object.entries(byRelease).map(
    ([release, args]) => `${release}) set -- "$@" ${args.map((arg) => `'${arg}'`).join(' ')};;`,
  );
  const plain = settings.isPlainHttp ? '[ "$1" != upgrade ] || set -- "$@" --plain-http;' : '';
  return `helm() { case "\${3-}" in ${cases.join(' ')} esac; ${plain} command helm "$@"; }`;
}

/** Helm's arguments for the bundled servers of the platform chart. */
export const serverImages = (['postgres', 'nats'] as const).flatMap((name) =>
  images[name] ? `--set=${name}.image=${images[name]}` : [],
);

/** The first values in the installation guide, or else in its reference, that contain `text`. */
export function readDocumentedValues(text: string): ReturnType<typeof parse> {
  const pages = [installationGuide, 'docs/reference/installation.md'];
  const guide = pages.map((page) => readFileSync(join(root, page), 'utf8')).join('');
  const block = guide.match(/(?<=^```yaml\n).*?(?=^```)/gms)?.find((each) => each.includes(text));
  assert(block !== undefined, `${pages.join(' or ')} has values with "${text}"`);
  return parse(block);
}

/** Installs or upgrades the platform chart with these values. Returns Helm's output. */
export async function installPlatform(values: object, ...args: readonly string[]): Promise<string> {
  const folder = temporaryFolder();
  const file = join(folder.path, 'values.yaml');
  writeFileSync(file, JSON.stringify(values));
  try {
    return await runDocumented(installationGuide, '$charts/windlass-platform', {
      helm: { windlass: [...serverImages, ...args] },
      replace: { 'values.yaml': file },
    });
  } finally {
    folder.remove();
  }
}

const manifests = {
  postgres: 'postgres/postgres.yaml',
  nats: 'nats/nats.yaml',
  aws: 'aws/aws.yaml',
};

/**
 * Applies manifests of deploy/kubernetes, and waits for their pods. Their NetworkPolicies are left
 * out, because they don't admit the namespace `windlass`.
 */
export async function installServers(
  ...servers: readonly (keyof typeof manifests)[]
): Promise<void> {
  const objects = servers
    .map((server) => readFileSync(join(root, 'deploy/kubernetes', manifests[server]), 'utf8'))
    .flatMap((text) => parseAllDocuments(text).map((document) => document.toJS()))
    .filter(({ kind }) => kind !== 'NetworkPolicy');
  const controllers = objects.filter(({ spec }) => spec?.template !== undefined);
  const overrides = new Map(Object.entries(images));
  for (const container of controllers.flatMap(({ spec }) => spec.template.spec.containers)) {
    container.image = overrides.get(container.name) ?? container.image;
  }
  await apply(...objects);
  for (const { kind, metadata } of controllers) {
    await kubectl(
      '-n',
      metadata.namespace,
      'rollout',
      'status',
      `${kind}/${metadata.name}`,
      podTimeout,
    );
  }
}

/** PostgreSQL and NATS in the namespace `dep-manager`, and the migrations. */
export async function installTables(): Promise<void> {
  await installServers('postgres', 'nats');
  await runDocumented('docs/operations/separate-charts.md', 'windlass-migrations $charts');
}

const admin = ['--set', 'settings.ADMIN_USERS=admin'];

/** Also upgrades. Needs `installTables`. The user `admin` is an admin. */
export async function installSinglePod(...args: readonly string[]): Promise<void> {
  await runDocumented('docs/operations/single-pod.md', 'windlass $charts/windlass ', {
    helm: { windlass: [...admin, ...args] },
  });
}

/** The four separate charts. Needs `installTables`. The user `admin` is an admin. */
export async function installApps(): Promise<void> {
  await runDocumented('docs/operations/separate-charts.md', 'install_app()', {
    helm: { 'windlass-api': admin },
  });
}

/** Everything in the cluster that a suite would use or delete. */
export async function findInstalled(): Promise<readonly string[]> {
  const all = ['get', '--all-namespaces', '--output=name'];
  const found = await Promise.all([
    findNamespaces(),
    kubectl(
      ...all,
      'deployments,statefulsets',
      '--selector=app.kubernetes.io/part-of=windlass',
    ).then(lines),
    kubectl(...all, ...workloads).then(lines),
  ]);
  return found.flat();
}

/** Removes what a suite has installed. main.ts has checked that none of it was there before. */
export async function removeAll(): Promise<void> {
  const namespaces = await findNamespaces();
  const releases: readonly { name: string; namespace: string }[] = JSON.parse(
    await helm('list', '--all-namespaces', '--deployed', '--failed', '--pending', '--output=json'),
  );
  // Deleting the namespace would leave the releases' ClusterRoles, and their Roles in `default`.
  for (const { name, namespace } of releases) {
    if (namespaces.includes(`namespace/${namespace}`))
      await helm('uninstall', name, '-n', namespace);
  }
  await Promise.all([
    kubectl('-n', 'default', 'delete', ...workloads, '--cascade=foreground', podTimeout),
    namespaces.length > 0 && kubectl('delete', ...namespaces, podTimeout),
  ]);
}

async function findNamespaces(): Promise<readonly string[]> {
  const get = ['get', 'namespaces', '--output=name'];
  const documented = await kubectl(...get, '--ignore-not-found', ...documentedNamespaces);
  const labelled = await kubectl(...get, `--selector=${testLabel}`);
  const teams = await kubectl(...get, chartTeams);
  return [...new Set(lines(documented + labelled + teams))];
}

function lines(text: string): readonly string[] {
  return text.split('\n').filter((line) => line !== '');
}
