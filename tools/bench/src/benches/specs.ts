/** The API's CPU time for the most expensive specs. `--search=N` tries N generated specs first. */
import { seededRandom } from '@windlass/base';
import { readBenchOptions } from '../parts/bench-options.ts';
import { type RunningApp, startPlatform } from '../parts/platform.ts';
import { cpuSeconds } from '../parts/process-usage.ts';
import { printResult, printTable } from '../parts/report.ts';
import { unlimited } from '../parts/unlimited.ts';
import { createSpecGenerator, type Part, type Spec } from '../specs/generate.ts';
import { searchSpecs } from '../specs/search.ts';

/** What earlier searches have found. */
const knownParts: readonly (readonly Part[])[] = [
  ['env.*.value'],
  ['containers.*.env.*.secretKeyRef.name'],
  ['volumes.*.csi.nodePublishSecretRef.name'],
  ['containers.*.resources.limits.*'],
  ['jobs.*.command.0', 'env.*.value'],
  ['annotations.0=.'],
  ['labels.*', 'annotations.*', 'nodeSelector.*'],
  ['containers.*.volumeMounts.*.name', 'volumes.*.emptyDir.medium'],
  ['volumes.*.emptyDir.medium'],
  ['envFrom.*.secretRef.optional'],
];

const repeat = <Item>(length: number, build: (index: number) => Item) =>
  Array.from({ length }, (_, index) => build(index));

/** The generator only builds specs that match the schema and the limits. */
const rejectedSpecs: Readonly<Record<string, Spec>> = {
  '110 containers that mount 60 volumes': {
    volumes: repeat(60, (index) => ({ name: `v${index}`, hostPath: { path: '/' } })),
    containers: repeat(110, (container) => ({
      name: `c${container}`,
      image: 'nginx:1.27',
      volumeMounts: repeat(60, (index) => ({ name: `v${index}`, mountPath: `/${index}` })),
    })),
  },
  '2,990 empty containers': { containers: repeat(2_990, () => ({})) },
  '80,000 empty containers': { containers: repeat(80_000, () => ({})) },
};

const warmUpRounds = 3;
/** The kernel counts in steps of 10 ms, so one request can't be measured exactly. */
const measuredRounds = 5;
const foundMax = 5;

export async function benchSpecs(argv: readonly string[]): Promise<void> {
  const { numbers } = readBenchOptions(argv, [], {
    search: { default: '0', min: 0, max: 100_000 },
  });
  await using platform = await startPlatform();
  await platform.stopControllers();
  // With a worker, the policy also compares a change with the live pod, which costs more.
  const [api] = await Promise.all([
    platform.startApp('api', { ...unlimited, SHARED_SECRETS: '*' }),
    platform.startApp('worker'),
    platform.startApp('watcher'),
  ]);
  const document = Object(await (await fetch(`${api.url}/openapi.json`)).json());
  const generator = createSpecGenerator(document.components.schemas);
  const measureOnce = async (parts: readonly Part[]) =>
    findHighest(await measureSpec(api, generator.build(parts), 1));
  const [attempts = 0] = numbers.search;
  const found = await searchSpecs(generator.parts, measureOnce, attempts, seededRandom(Date.now()));

  const specs = new Map(Object.entries(rejectedSpecs));
  for (const parts of [...knownParts, ...found.slice(0, foundMax).map((each) => each.parts)])
    specs.set(parts.map((part) => `\`${part}\``).join(', '), generator.build(parts));
  for (const [name, spec] of specs) {
    console.log(`warming up with ${name}`);
    await measureSpec(api, spec, warmUpRounds);
  }
  const rows = [];
  for (const [name, spec] of specs)
    rows.push({ spec: name, ...(await measureSpec(api, spec, measuredRounds)) });
  printTable('CPU time per request, in ms', rows);
  printResult({ name: 'specs.cpu', ours: Math.max(...rows.map(findHighest)), peer: null });
}

/** `status` is that of the creation. The others are milliseconds. */
type Costs = Readonly<Record<'status' | 'create' | 'change' | 'dry run', number>>;

function findHighest(costs: Costs): number {
  return Math.max(costs.create, costs.change, costs['dry run']);
}

let serial = 0;

/** Creates a deployment in each round, and changes its image. A rejected spec changes a small one instead. */
async function measureSpec(api: RunningApp, spec: Spec, rounds: number): Promise<Costs> {
  serial += 1;
  const names = repeat(rounds, (round) => `spec-${serial}-${round}`);
  const sendAll = async (query: string, body: Spec) => {
    const before = cpuSeconds([api.pid]);
    let status = 0;
    for (const name of names) status = await put(api, name + query, body);
    return { status, cpuMs: ((cpuSeconds([api.pid]) - before) * 1_000) / rounds };
  };
  const small = { image: 'nginx:1.27', replicas: 0 };
  const created = await sendAll('', { ...small, ...spec });
  await sendAll('?wait=applied', created.status < 300 ? { ...small, ...spec } : small);
  const changed = { ...spec, image: 'nginx:1.28' };
  const dryRun = await sendAll('?dryRun=server', changed);
  const change = await sendAll('', changed);
  return {
    status: created.status,
    create: created.cpuMs,
    change: change.cpuMs,
    'dry run': dryRun.cpuMs,
  };
}

/** @throws if the API hasn't judged the spec */
async function put({ url }: RunningApp, path: string, spec: Spec): Promise<number> {
  const response = await fetch(`${url}/api/v1/deployments/${path}`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json', 'x-user-id': 'bench' },
    body: JSON.stringify(spec),
  });
  const text = await response.text();
  const isSpecRejected = [400, 422].includes(response.status) && !text.includes('"query.');
  if (response.ok || isSpecRejected) return response.status;
  throw new Error(`PUT ${path} returned ${response.status}: ${text}`);
}
