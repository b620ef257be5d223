/**
 * Adopts, changes, exports and copies the Deployments of other projects. It is skipped without
 * `PUBLIC_MANIFESTS` (see testkit's README). A Deployment that Kubernetes or the policy rejects is
 * skipped with the reason, which `--reporter=verbose` shows.
 */
import {
  eventually,
  locateServers,
  readPublicDeployments,
  run,
  succeed,
  temporaryFolder,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { type Pod, startPod } from './testing/pod.ts';
import { runWindlass } from './testing/run.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- tests read any object
type Json = any;

vi.setConfig({ testTimeout: 240_000, hookTimeout: 240_000 });

const manifests = readPublicDeployments();
const startServers = () =>
  Promise.all([testPostgres(), testNats(), testKubernetes(), testKubernetes()]);

describe.runIf(manifests.length > 0)('the Deployment in PUBLIC_MANIFESTS', () => {
  const folder = temporaryFolder();
  let servers: Awaited<ReturnType<typeof startServers>>;
  let pod: Pod;
  /** Two namespaces of a team. */
  let [source, target] = ['', ''];

  const kubectl = (line: string): [string, string[]] => [
    locateServers().path('kubectl'),
    [`--kubeconfig=${servers[2].kubeconfigPath}`, `--cache-dir=${folder.path}`, ...line.split(' ')],
  ];
  const start = (line: string, document?: object) =>
    runWindlass(line, { WINDLASS_URL: pod.url, WINDLASS_USER: 'ada' }, JSON.stringify(document));

  async function windlass(line: string, document?: object) {
    const result = await start(line, document);
    if (result.code !== 0) throw new Error(`"${line}" failed: ${result.stderr}`);
    return result;
  }

  async function getSpec(namespace: string, name: string): Promise<Json> {
    const text = await succeed(...kubectl(`-n ${namespace} get deployment ${name} -o json`));
    return JSON.parse(text).spec;
  }

  beforeAll(async () => {
    servers = await startServers();
    const [database, nats, cluster, other] = servers;
    [source, target] = [cluster.namespace, other.namespace];
    await succeed(...kubectl(`label namespace ${source} ${target} windlass.dev/team=public`));
    await succeed(...kubectl(`annotate namespace ${source} ${target} windlass.dev/users=ada`));
    pod = await startPod(database, nats, {
      KUBECONFIG: cluster.kubeconfigPath,
      RATE_LIMIT_MAX: '0',
      // An adopted Deployment keeps annotations such as those of Istio, but a copy needs permission.
      METADATA_ALLOW_LIST: '*',
      DEFAULT_MIN_READY_SECONDS: '15',
    });
    await eventually(async () => (await windlass('whoami')).stdout.includes(target));
  });

  afterAll(async () => {
    await pod.stop();
    await Promise.all(servers.map((each) => each.drop()));
    folder.remove();
  });

  const cases = manifests.map((manifest) => [manifest.metadata.name, manifest] as const);
  it.concurrent.for(cases)('%s loses nothing', async ([name, manifest], { skip }) => {
    const input = JSON.stringify(manifest);
    const created = await run(...kubectl(`-n ${source} create -o json -f -`), { input });
    skip(/is invalid|BadRequest/.test(created.stderr), `Kubernetes: ${created.stderr}`);
    const original = JSON.parse(created.stdout).spec;
    // The last one, so that the main container isn't always the first.
    const container = original.template.spec.containers.at(-1).name;

    const adopt = `adopt ${source}/${name} --container ${container}`;
    const { stdout, stderr } = await start(`${adopt} --dry-run -o json`);
    const { error } = JSON.parse(stdout || stderr);
    skip(error?.code === 'policy-violation', `the policy: ${JSON.stringify(error?.errors)}`);
    expect((await windlass(`${adopt} --dry-run`)).stdout).toMatch(/nothing changes/i);
    await windlass(adopt);
    const exported = await windlass(`export ${name}`);
    const document = parse(exported.stdout);

    // Kubernetes only creates a ReplicaSet if the template changes.
    expect((await windlass('apply -f -', document)).stdout).toContain('unchanged');
    expect(await getSpec(source, name)).toEqual(original);

    const image = 'example.com/other:2';
    await windlass('apply -f -', { ...document, image });
    const updated = withDefaults(original);
    updated.template.spec.containers.at(-1).image = image;
    expect(await getSpec(source, name)).toEqual(updated);
    await windlass(`rollback ${name} 1`);
    // With 0 replicas, that revision never had pods, so it gets the defaults.
    expect(await getSpec(source, name)).toEqual(withDefaults(original));

    // The manifests have no Services. One for a declared port needs no flag.
    const [declared] = original.template.spec.containers.flatMap(({ ports = [] }: Json) => ports);
    const ports = [{ port: 80, targetPort: declared?.containerPort, protocol: declared?.protocol }];
    if (declared) await windlass('apply --dry-run -f -', { ...document, service: { ports } });

    await windlass('apply -f -', { ...document, deployment: `${name}-copy`, namespace: target });
    const copy = await getSpec(target, `${name}-copy`);
    expect(toComparable(copy, `${name}-copy`)).toEqual(
      toComparable(withDefaults(original), container),
    );
    // A Service can select any label. So each one survives, or the export warns about it.
    for (const kind of ['labels', 'annotations']) {
      for (const [key, value] of Object.entries(original.template.metadata[kind] ?? {})) {
        if (copy.template.metadata[kind]?.[key] === value || key.endsWith('/restartedAt')) continue;
        expect(key).toMatch(/\b(?:kubernetes|k8s)\.io\//);
        expect(exported.stderr).toContain(key);
      }
    }
  });
});

/** What new pods get in a team's namespace. */
function withDefaults(original: Json): Json {
  const spec = structuredClone(original);
  const { metadata, spec: pod } = spec.template;
  for (const each of [...pod.containers, ...(pod.initContainers ?? [])])
    each.imagePullPolicy = 'Always';
  for (const { image } of pod.volumes ?? []) if (image) image.pullPolicy = 'Always';
  metadata.annotations = { ...metadata.annotations, 'windlass.dev/defaults': 'imagePullPolicy' };
  spec.minReadySeconds ??= Math.min(15, Math.floor(spec.progressDeadlineSeconds / 2));
  return spec;
}

/** Without what Windlass decides for a Deployment that it creates. */
function toComparable({ selector: _selector, template, ...spec }: Json, mainName: string): object {
  const { enableServiceLinks: _links, containers, ...podSpec } = template.spec;
  const main = containers.find(({ name }: Json) => name === mainName);
  const others = containers.filter((each: Json) => each !== main);
  return { ...spec, podSpec, main: { ...main, name: 'main' }, others };
}
