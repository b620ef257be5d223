/**
 * Property 13 of search.slow.test.ts, for databases: the dry run of a file passes exactly those
 * documents whose real change succeeds. The namespace has a small quota and an admission policy.
 * The real changes are sent straight to the API, because `apply` would start with a dry run.
 *
 * SEARCH_MINUTES and SEARCH_SEED work as they do there.
 */
import { randomBytes, randomInt } from 'node:crypto';
import { ApiProblem, createApiClient, type Schemas } from '@windlass/api-client';
import {
  eventually,
  type KubeRequester,
  kubeRequester,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startPod } from './testing/pod.ts';
import { recountQuota } from './testing/quota.ts';
import { runWindlass } from './testing/run.ts';

type Size = Omit<Schemas['PutDatabase'], 'engine'>;
/**
 * New databases, and then a change of any database. Only the last document is a change, because
 * the stand-in for KubeDB neither expands nor removes claims.
 */
type File = { readonly created: readonly Size[]; readonly changed: readonly [number, Size] };

const searchMs = Number(process.env['SEARCH_MINUTES'] ?? 0) * 60_000;
const seed = Number(process.env['SEARCH_SEED'] ?? (searchMs > 0 ? randomInt(2 ** 30) : 3));
const hard = { 'requests.storage': '12Gi', persistentvolumeclaims: '7', pods: '6' };
const admission = '/apis/admissionregistration.k8s.io/v1';
const cleanups = new AsyncDisposableStack();
let kube: KubeRequester;
let [url, namespace] = ['', ''];

const sizes = {
  replicas: fc.constantFrom(1, 1, 3, 3, 4, 5),
  storage: fc.constantFrom('1Mi', '1Gi', '1Gi', '2Gi', '3Gi', '8Gi'),
  memory: fc.constantFrom('512Mi', '1Gi', '3Gi'),
};
const anyFile: fc.Arbitrary<File> = fc.record({
  created: fc.array(fc.record(sizes, { requiredKeys: ['storage'] }), { maxLength: 2 }),
  changed: fc.tuple(fc.nat(5), fc.record(sizes, { requiredKeys: [] })),
});

const knownFiles: File[] = [
  // The second one only fits alone, and the policy rejects the third one.
  {
    created: [{ replicas: 3, storage: '2Gi' }, { storage: '8Gi' }],
    changed: [0, { replicas: 4, storage: '1Gi' }],
  },
  { created: [{ storage: '3Gi' }], changed: [0, { replicas: 5 }] },
  { created: [], changed: [0, { memory: '3Gi' }] },
  { created: [], changed: [1, { storage: '1Gi' }] },
];

beforeAll(async () => {
  const servers = await Promise.all([testPostgres(), testNats(), testKubernetes({ kubedb: true })]);
  for (const { drop } of servers) cleanups.defer(drop);
  const [database, nats, cluster] = servers;
  namespace = cluster.namespace;
  kube = cleanups.adopt(kubeRequester(cluster.kubeconfigPath), ({ close }) => close());
  const labels = { 'windlass.dev/team': namespace };
  await kube.send('PATCH', toPath(''), {
    metadata: { labels, annotations: { 'windlass.dev/users': 'ada' } },
  });
  await kube.send('POST', toPath('/resourcequotas'), {
    metadata: { name: 'team' },
    spec: { hard },
  });
  await addPolicy();
  const settings = { KUBECONFIG: cluster.kubeconfigPath, RATE_LIMIT_MAX: '0' };
  ({ url } = cleanups.adopt(await startPod(database, nats, settings), ({ stop }) => stop()));
  await eventually(async () => {
    const { stderr } = await dryRun(new Map([['probe', { replicas: 4, storage: '1Gi' }]]));
    return stderr.includes('not four');
  });
});

afterAll(() => cleanups.disposeAsync());

const toPath = (rest: string) => `/api/v1/namespaces/${namespace}${rest}`;

/** Stands in for the operator's webhook. */
async function addPolicy() {
  const rule = {
    apiGroups: ['kubedb.com', 'ops.kubedb.com'],
    apiVersions: ['*'],
    operations: ['CREATE'],
    resources: ['*'],
  };
  const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': namespace } };
  const validations = [
    { expression: '!has(object.spec.replicas) || object.spec.replicas != 4', message: 'not four' },
    {
      expression:
        "!has(object.spec.verticalScaling) || object.spec.verticalScaling.mysql.resources.requests.memory != '3Gi'",
      message: 'not 3Gi',
    },
  ];
  const specs = {
    validatingadmissionpolicies: {
      matchConstraints: { resourceRules: [rule], namespaceSelector },
      validations,
    },
    validatingadmissionpolicybindings: { policyName: namespace, validationActions: ['Deny'] },
  };
  for (const [plural, spec] of Object.entries(specs)) {
    await kube.send('POST', `${admission}/${plural}`, { metadata: { name: namespace }, spec });
    cleanups.defer(
      async () => void (await kube.send('DELETE', `${admission}/${plural}/${namespace}`)),
    );
  }
}

function windlass(line: string, input?: string) {
  const env = { WINDLASS_URL: url, WINDLASS_USER: 'ada', WINDLASS_NAMESPACE: namespace };
  return runWindlass(line, env, input);
}

function dryRun(documents: ReadonlyMap<string, Size>) {
  const items = [...documents].map(([database, size]) => ({ database, engine: 'mysql', ...size }));
  return windlass('apply --dry-run -o name -f -', JSON.stringify({ items }));
}

/** Whether the request was accepted, and all of its operations have succeeded. */
async function change(name: string, size: Size): Promise<boolean> {
  const api = createApiClient({ baseUrl: url, userId: 'ada' });
  try {
    const put = await api.putDatabase(`${name}.${namespace}`, { engine: 'mysql', ...size });
    const ended = await Promise.all(put.operations.map(({ id }) => api.waitForOperation(id)));
    expect(ended.filter(({ endedAt }) => endedAt === null)).toEqual([]);
    return ended.every(({ status }) => status === 'done');
  } catch (error) {
    if (error instanceof ApiProblem && error.code === 'validation-failed') return false;
    throw error;
  }
}

/** The property only holds while the quota's status is true. */
function waitForQuota() {
  const read = async (path: string) => JSON.parse((await kube.send('GET', path)).text);
  return eventually(async () => {
    const resources = await read(`/apis/kubedb.com/v1/namespaces/${namespace}/mysqls`);
    const claims = await read(toPath('/persistentvolumeclaims'));
    let pods = 0;
    for (const { spec } of resources.items) pods += spec.replicas;
    if (pods === 0) expect(claims.items).toEqual([]);
    expect(await recountQuota(kube, namespace, 'team')).toMatchObject({
      pods: String(pods),
      persistentvolumeclaims: String(claims.items.length),
    });
  });
}

async function runFiles(files: readonly File[]): Promise<void> {
  const toNewName = () => `db${randomBytes(4).toString('hex')}`;
  const names: string[] = [];
  try {
    for (const {
      created,
      changed: [index, size],
    } of files) {
      const documents = new Map(created.map((each) => [toNewName(), each]));
      documents.set(names[index] ?? toNewName(), size);
      await waitForQuota();
      const { stdout, stderr } = await dryRun(documents);
      expect(stderr, 'an ordinary change gets no warning').not.toContain('warning');
      for (const [name, each] of documents) {
        if (!names.includes(name)) names.push(name);
        await waitForQuota();
        const hasSucceeded = await change(name, each);
        expect(
          stdout.includes(name),
          `the dry run of ${JSON.stringify(each)} agrees with the change\n${stderr}`,
        ).toBe(hasSucceeded);
      }
    }
  } finally {
    // Those that the API has rejected don't exist.
    await Promise.all(names.map((name) => windlass(`db delete ${name} --delete-data --yes`)));
  }
}

it(`finds nothing with the seed ${seed}`, { timeout: searchMs + 600_000 }, async () => {
  let count = 0;
  const property = fc.asyncProperty(fc.array(anyFile, { minLength: 2, maxLength: 6 }), (files) => {
    count += 1;
    return runFiles(files);
  });
  const examples: [File[]][] = [[knownFiles]];
  const limits =
    searchMs > 0
      ? { numRuns: 1e6, plugins: [fc.unbiased(), fc.interruptAfterTimeLimit(searchMs)] }
      : { numRuns: 2, examples, plugins: [fc.unbiased()], endOnFailure: true };
  await fc.assert(property, { seed, ...limits });
  if (searchMs > 0) process.stdout.write(`Seed ${seed}: ${count} sequences of databases\n`);
  expect(count).toBeGreaterThan(0);
});
