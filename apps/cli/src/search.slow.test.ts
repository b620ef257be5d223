/**
 * Searches for a sequence of steps after which Windlass reports something untrue, after the idea of
 * Acto (SOSP 2023). Users and others change the same deployment, on a real control plane.
 *
 * 1. After exit code 0, the cluster has what was requested, in every object.
 * 2. The same file gives the same objects, whatever came before, except for what others have added.
 * 3. A second apply writes nothing.
 * 4. Nothing fails without a cause. Once it is gone, the last good file can be applied.
 * 5. A deployment isn't healthy for long while one of its objects is missing or changed, even during
 *    a migration.
 * 6. A revision that was reported as healthy is also healthy in the history.
 * 7. A deployment that had ready pods, should have some, and has none for long is never without an issue.
 * 8. A diagnosis names only causes that Windlass has seen.
 * 9. After exit code 0 without a warning, every reference is usable, and the data is the same.
 * 10. Nothing that others have added is gone without a warning.
 * 11. A harmful change is refused, and changes nothing until the user accepts the risk. No other is.
 * 12. `status` and `why` show a broken reference for as long as it is broken.
 * 13. If the cluster is unchanged, the dry run and the change agree: rejection, risks and warnings.
 * 14. Writing the same thing differently never changes that verdict.
 * 15. Every warning has a cause, so an ordinary, correct change gets none.
 * 16. A suggested command is accepted, and doesn't lead back to the same advice.
 * 17. The dry run of a file with several documents predicts its result. A rejected one changes nothing.
 * 18. A file follows its `dependsOn`, a failed release holds it back, and no revision keeps waiting.
 *
 * The short run has fixed seeds. SEARCH_MINUTES=30 searches with new ones, and shrinks a failure to
 * a few steps. SEARCH_SEED repeats a seed that it has printed. `-t references` runs only
 * the searches in which secrets, volume claims, databases, ports and certificates change and vanish,
 * `-t documents` only those with files of several documents, and `-t quota` those under a quota.
 */

import { randomBytes, randomInt } from 'node:crypto';
import { inspect } from 'node:util';
import { required } from '@windlass/base';
import {
  eventually,
  type KubeRequester,
  kubeRequester,
  queryOnce,
  startLockmgr,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { startPod } from './testing/pod.ts';
import { type Admission, startWebhook } from './testing/search/admission.ts';
import { setCertificate } from './testing/search/certificates.ts';
import {
  applyLine,
  type Model,
  type Step,
  toDocument,
  type World,
  windlass,
} from './testing/search/checks.ts';
import {
  anyDocumentStep,
  knownDocumentSteps,
  runDocumentSteps,
} from './testing/search/documents.ts';
import { anyQuotaFiles, knownQuotaFiles, runQuotaFiles } from './testing/search/file-quotas.ts';
import { anyFields, type Fields, storageClassName } from './testing/search/files.ts';
import { migrationSteps } from './testing/search/migrations.ts';
import { outageSteps } from './testing/search/nodes.ts';
import { readComparable, toPath } from './testing/search/objects.ts';
import { otherSteps, setQuota, templateSteps } from './testing/search/others.ts';
import { anyQuotaSequence, knownQuotaSequence, runQuotaSequence } from './testing/search/quotas.ts';
import {
  anyReferenceStep,
  createDatabase,
  databases,
  knownSequences,
  runReferenceSteps,
} from './testing/search/references.ts';
import { applyFile, obey, remove, userSteps, versionSteps } from './testing/search/users.ts';

const searchMs = Number(process.env['SEARCH_MINUTES'] ?? 0) * 60_000;
const firstSeed = Number(process.env['SEARCH_SEED'] ?? (searchMs > 0 ? randomInt(2 ** 30) : 3));
/**
 * Most steps wait, so several searches run at once, each in its own namespace. The short run has
 * the seeds 3 and 4, whose mixes together contain every kind of step.
 */
const seeds = (searchMs > 0 ? [0, 1, 2, 3] : [0, 1]).map((offset) => firstSeed + offset);
const referenceSeeds = knownSequences.map((_sequence, offset) => firstSeed + offset);
/** Damage makes the target of a rollback uncertain, so some searches leave it out (swarm testing). */
const mixes = [
  [
    ...userSteps,
    ...versionSteps,
    ...templateSteps,
    ...otherSteps,
    ...outageSteps,
    ...migrationSteps,
  ],
  [...userSteps, ...otherSteps, ...migrationSteps],
  [...userSteps, ...versionSteps, ...versionSteps, ...templateSteps],
  [...versionSteps, ...templateSteps, ...outageSteps],
];
const worlds: World[] = [];
const cleanups = new AsyncDisposableStack();

/** The short run shares its cluster with other tests, whose claims would get that class too. */
const hasDefaultClass = searchMs > 0;

async function createStorageClass(kube: KubeRequester) {
  const path = '/apis/storage.k8s.io/v1/storageclasses';
  const annotations = { 'storageclass.kubernetes.io/is-default-class': String(hasDefaultClass) };
  const metadata = { name: storageClassName, annotations };
  const { status, text } = await kube.send('POST', path, {
    metadata,
    provisioner: 'example.com/none',
  });
  if (status !== 201) throw new Error(text);
  cleanups.defer(async () => void (await kube.send('DELETE', `${path}/${storageClassName}`)));
}

beforeAll(async () => {
  const use = <Server extends { drop: () => Promise<void> }>(server: Server) =>
    cleanups.adopt(server, () => server.drop());
  const [database, nats] = [use(await testPostgres()), use(await testNats())];
  const { kubeconfigPath, namespace: source } = use(await testKubernetes({ kubedb: true }));
  const kube = cleanups.adopt(kubeRequester(kubeconfigPath), ({ close }) => close());
  await createStorageClass(kube);
  const admissions = new Map<string, Admission>();
  for (const _seed of [...seeds, ...referenceSeeds, firstSeed, firstSeed, firstSeed])
    admissions.set(use(await testKubernetes()).namespace, { active: new Set(), writes: [] });
  cleanups.defer(await startWebhook(kube, source, admissions));
  for (const namespace of [source, ...admissions.keys()]) {
    const annotations = { 'windlass.dev/users': 'ada', 'windlass.dev/hosts': '*.example.com' };
    const metadata = { labels: { 'windlass.dev/team': source }, annotations };
    await kube.send('PATCH', `/api/v1/namespaces/${namespace}`, { metadata });
  }
  const lockmgr = cleanups.adopt(await startLockmgr({ nodes: 1 }), (each) => each.stop());
  const { url, stop } = await startPod(database, nats, {
    KUBECONFIG: kubeconfigPath,
    LOCKS_ADDRESS: lockmgr.addresses.join(','),
    RATE_LIMIT_MAX: '0',
    STATUS_SYNC_INTERVAL: '1',
  });
  cleanups.defer(stop);
  const skipMinutes: World['skipMinutes'] = ({ name, namespace }, minutes) =>
    queryOnce(
      database.url,
      `UPDATE deployments SET health_since = health_since - interval '${minutes} minutes',
                              rollout_since = rollout_since - interval '${minutes} minutes',
                              down_since = down_since - interval '${minutes} minutes'
        WHERE identifier = '${name}.${namespace}'`,
    );
  for (const [namespace, admission] of admissions) {
    const world = {
      kube,
      namespace,
      name: '',
      url,
      admission,
      source,
      skipMinutes,
      advice: [],
      hasDefaultClass,
    };
    await eventually(async () => (await windlass(world, 'secret set keys KEY', 'a')).code === 0);
    const { code, stderr } = await setCertificate(world, 'certificate');
    if (code !== 0) throw new Error(stderr);
    worlds.push(world);
  }
});

afterAll(() => cleanups.disposeAsync());

const withNewName = (world: World) => ({
  ...world,
  name: `app${randomBytes(4).toString('hex')}`,
  advice: [],
});

async function runSteps(
  lane: World,
  fields: Fields,
  chosen: Iterable<Step>,
  followsAdvice: boolean,
): Promise<void> {
  const [world, twin] = [withNewName(lane), withNewName(lane)];
  const steps = [...chosen].flatMap((step) => (followsAdvice ? [step, obey] : [step]));
  const first = { ...fields, image: 'shop:1.0' };
  const model: Model = {
    file: null,
    previous: null,
    hasWorked: false,
    revisions: new Map(),
    isDamaged: false,
    hasExported: false,
    imageAtSecretSet: null,
    hasQuota: false,
    counter: 0,
  };
  try {
    await applyFile(model, world, first);
    await fc.asyncModelRun(() => ({ model, real: world }), steps);
    await setQuota(model, world, null);
    const last = model.file ?? first;
    await applyFile(model, world, last);
    await windlass(twin, `${applyLine} --accept-risk`, toDocument(twin, last));
    expect(await readComparable(world), 'check 2: the same file gives the same objects').toEqual(
      await readComparable(twin),
    );
  } finally {
    lane.admission.active.clear();
    await setQuota(model, world, null);
    for (const each of [world, twin]) {
      // Either may not exist after a failure, which must not be hidden.
      await remove(each).catch(() => undefined);
      for (const kind of ['serviceaccounts', 'persistentvolumeclaims'] as const)
        await lane.kube.send('DELETE', toPath(each, kind, each.name));
    }
  }
}

/** The short run has one sequence: the example, if any. Returns the number of sequences. */
async function search<Value>(
  seed: number,
  any: fc.Arbitrary<Value>,
  run: (value: Value) => Promise<void>,
  examples: [Value][] = [],
) {
  let count = 0;
  let hasFailed = false;
  const property = fc.asyncProperty(any, (value) => {
    count += 1;
    return run(value).catch((error: unknown) => {
      // Vitest only reports it after the shrinking, and after all other searches have ended.
      if (searchMs > 0 && !hasFailed)
        process.stdout.write(`Seed ${seed} fails: ${fc.stringify(value)}\n${inspect(error)}\n`);
      hasFailed = true;
      throw error;
    });
  });
  const limits =
    searchMs > 0
      ? { numRuns: 1e6, plugins: [fc.unbiased(), fc.interruptAfterTimeLimit(searchMs)] }
      : { numRuns: 1, examples, plugins: [fc.unbiased()], endOnFailure: true };
  await fc.assert(property, { seed, ...limits });
  if (searchMs > 0) process.stdout.write(`Seed ${seed}: ${count} sequences\n`);
  return count;
}

const options = { timeout: searchMs + 600_000 };
// There are more searches than Vitest runs at once by default.
vi.setConfig({ maxConcurrency: seeds.length + 4 });

it.concurrent.for(seeds)('finds nothing with the seed %i', options, async (seed) => {
  const lane = required(worlds[seeds.indexOf(seed)], 'a namespace');
  const steps = fc.commands(mixes[seed % mixes.length] ?? [], { maxCommands: 30, size: 'max' });
  const anyRun = fc.tuple(anyFields, steps, fc.boolean());
  const count = await search(seed, anyRun, (value) => runSteps(lane, ...value));
  expect(count).toBeGreaterThan(0);
});

it.concurrent('finds nothing with references', options, async () => {
  const steps = fc.array(anyReferenceStep, { maxLength: 20, size: 'max' });
  const searches = referenceSeeds.map(async (seed, index) => {
    const lane = required(worlds[seeds.length + index], 'a namespace');
    await Promise.all(databases.map((name) => createDatabase(lane, name)));
    const known = required(knownSequences[index], 'a sequence');
    return search(seed, steps, (value) => runReferenceSteps(withNewName(lane), value), [[known]]);
  });
  await Promise.allSettled(searches);
  expect(await Promise.all(searches)).not.toContain(0);
});

it.concurrent('finds nothing with several documents', options, async () => {
  const lane = required(worlds.at(-1), 'a namespace');
  const steps = fc.array(anyDocumentStep, { maxLength: 6, size: 'max' });
  const run = (value: typeof knownDocumentSteps) => runDocumentSteps(withNewName(lane), value);
  expect(await search(firstSeed, steps, run, [[knownDocumentSteps]])).toBeGreaterThan(0);
});

it.concurrent('finds nothing under a small quota', options, async () => {
  const lane = required(worlds.at(-2), 'a namespace');
  const run = (value: typeof knownQuotaSequence) => runQuotaSequence(withNewName(lane), value);
  expect(await search(firstSeed, anyQuotaSequence, run, [[knownQuotaSequence]])).toBeGreaterThan(0);
});

it.concurrent('finds nothing with several documents under a small quota', options, async () => {
  const lane = required(worlds.at(-3), 'a namespace');
  const run = (value: typeof knownQuotaFiles) => runQuotaFiles(withNewName(lane), value);
  expect(await search(firstSeed, anyQuotaFiles, run, [[knownQuotaFiles]])).toBeGreaterThan(0);
});
