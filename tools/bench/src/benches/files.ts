/**
 * A file with several deployments: the packed `windlass apply -f`, against
 * `helm upgrade --install --wait` with the same Deployments and Services, on simulated pods.
 * A turn ends when the command has exited, all new pods are ready, and the old ones are gone.
 */
import { deepStrictEqual } from 'node:assert';
import { required } from '@windlass/base';
import { connectKube, namespaces } from '@windlass/kube';
import { createLog, createMetrics } from '@windlass/telemetry';
import { temporaryFolder } from '@windlass/testkit';
import { fieldManager } from '../databases/cluster.ts';
import { type Observer, observeNamespace } from '../files/observer.ts';
import { listComponents, type Release } from '../files/release.ts';
import { createHelm, createWindlass, sideNamespaces, type Tool } from '../files/tools.ts';
import { readBenchOptions } from '../parts/bench-options.ts';
import { buildUserEnv, installCli } from '../parts/installed-cli.ts';
import { startPlatform } from '../parts/platform.ts';
import { printResult, printTable, type Row } from '../parts/report.ts';
import { alternate, compare, type Sample, type Turn } from '../parts/rounds.ts';
import { median } from '../parts/statistics.ts';
import { unlimited } from '../parts/unlimited.ts';

const allParts = ['install', 'images', 'unchanged'] as const;
const options = {
  deployments: { default: '1,12,50', min: 1, max: 200 },
  // With 0, chooseRounds decides.
  rounds: { default: '0', min: 0, max: 100 },
  'warm-ups': { default: '1', min: 0, max: 10 },
};
/** The same for all sizes, so that a run of one size starts with equally warm servers. */
const warmUpSize = 12;
const ratioMax = 1;

type Part = (typeof allParts)[number];
type Side = {
  readonly tool: Tool;
  readonly observer: Observer;
  /** What its namespace has. */
  installed: Release | null;
  /** Makes each name and tag unique. */
  releasesCount: number;
};
type Sides = { readonly helm: Side; readonly ours: Side };
/** `value` is the whole turn in milliseconds, and `commandMs` the part until the command exited. */
type TimedTurn = Turn & { readonly commandMs: number };
type Samples = Readonly<Record<keyof Sides, readonly (TimedTurn & Sample)[]>>;

export async function benchFiles(argv: readonly string[]): Promise<void> {
  const { parts, numbers } = readBenchOptions(argv, allParts, options);
  const [rounds = 0] = numbers.rounds;
  const [warmUps = 0] = numbers['warm-ups'];
  await using stack = new AsyncDisposableStack();
  const sides = await startSides(stack);
  for (const part of parts) await measurePart(sides, part, warmUpSize, warmUps);
  const rows: Row[] = [];
  for (const size of numbers.deployments) {
    for (const part of parts) {
      const samples = await measurePart(
        sides,
        part,
        size,
        rounds > 0 ? rounds : chooseRounds(size),
      );
      await checkSameSpecs(sides);
      rows.push(reportPart(part, size, samples));
    }
  }
  printTable('Medians in milliseconds', rows);
}

/** The turns of a small release are short, and the pods' random start time weighs more in them. */
function chooseRounds(size: number): number {
  if (size < 10) return 8;
  return size < 30 ? 4 : 3;
}

async function startSides(stack: AsyncDisposableStack): Promise<Sides> {
  const folder = stack.adopt(temporaryFolder(), ({ remove }) => remove());
  const windlass = await installCli(folder.path);
  const { kubeconfigPath, startApp } = stack.use(await startPlatform({ limitsRequests: false }));
  const api = await startApp('api', unlimited);
  await startApp('worker');
  await startApp('watcher');
  const env = buildUserEnv(folder.path, kubeconfigPath, api.url);

  const log = createLog({ app: 'bench', level: 'warn', format: 'text' });
  const metrics = createMetrics('bench');
  const kube = await connectKube({ kubeconfigPath, context: null, log, metrics });
  stack.defer(kube.close);
  await kube.create(namespaces, { metadata: { name: sideNamespaces.helm } }, { fieldManager });

  const startSide = async (tool: Tool, namespace: string): Promise<Side> => {
    const observer = stack.use(await observeNamespace(kube, namespace));
    return { tool, observer, installed: null, releasesCount: 0 };
  };
  return {
    helm: await startSide(createHelm(folder.path, env), sideNamespaces.helm),
    ours: await startSide(createWindlass(windlass, folder.path, env), sideNamespaces.ours),
  };
}

function measurePart(sides: Sides, part: Part, size: number, rounds: number): Promise<Samples> {
  const releases = new Map<Side, Release>();
  const prepare = async (name: keyof Sides): Promise<void> => {
    releases.set(sides[name], await prepareTurn(sides[name], part, size));
  };
  const toTurn = (side: Side) => () => runTurn(side, required(releases.get(side), 'the release'));
  const turns = { helm: toTurn(sides.helm), ours: toTurn(sides.ours) };
  return alternate(turns, { warmUps: 0, rounds, prepare });
}

/** Prints the result at once, so that a later failure loses no figures. Returns the table's row. */
function reportPart(part: Part, size: number, { ours, helm }: Samples): Row {
  const result = compare(`files.${part}-${size}`, ours, helm);
  printResult(result);
  const ratio = required(result.ratio, 'the ratio');
  return {
    deployments: size,
    part,
    Windlass: result.ours,
    Helm: required(result.peer, "Helm's time"),
    ratio,
    [`at most ${ratioMax}`]: ratio <= ratioMax ? 'met' : 'missed',
    'windlass exited': median(ours.map(({ commandMs }) => commandMs)),
    'helm exited': median(helm.map(({ commandMs }) => commandMs)),
  };
}

/** Brings the side into the state in which the turn starts. Returns the release to apply. */
async function prepareTurn(side: Side, part: Part, size: number): Promise<Release> {
  if (part === 'install') {
    await uninstall(side);
    // With a new name, neither tool has any record of the release.
    return writeRelease(side, `shop-${side.releasesCount}`, size);
  }
  let release = side.installed;
  if (release?.size !== size) {
    release = await prepareTurn(side, 'install', size);
    await runTurn(side, release);
  }
  return part === 'images' ? writeRelease(side, release.name, size) : release;
}

/** Each call gives the images a new tag. */
function writeRelease(side: Side, name: string, size: number): Release {
  const release = { name, size, tag: `v${side.releasesCount}` };
  side.releasesCount += 1;
  side.tool.write(release);
  return release;
}

async function uninstall(side: Side): Promise<void> {
  if (side.installed === null) return;
  await side.tool.remove(side.installed);
  await side.observer.waitUntilEmpty();
  side.installed = null;
}

async function runTurn(side: Side, release: Release): Promise<TimedTurn> {
  const startedAtMs = performance.now();
  await side.tool.apply(release);
  const exitedAtMs = performance.now();
  await side.observer.waitFor(release);
  const changedAtMs = side.observer.getChangedAtMs();

  const shouldChangePods = release !== side.installed;
  const hasChangedPods = changedAtMs > startedAtMs;
  if (hasChangedPods !== shouldChangePods) {
    throw new Error(`the pods of ${release.name} ${hasChangedPods ? 'changed' : 'did not change'}`);
  }
  side.installed = release;
  const value = Math.max(exitedAtMs, changedAtMs) - startedAtMs;
  return { operations: 1, value, commandMs: exitedAtMs - startedAtMs };
}

/** If this fails after a change of Windlass's defaults, change the chart in files/release.ts. */
async function checkSameSpecs({ ours, helm }: Sides): Promise<void> {
  const [first] = listComponents(required(ours.installed, 'the installed release'));
  const { name } = required(first, 'the first deployment');
  deepStrictEqual(await ours.observer.readSpecs(name), await helm.observer.readSpecs(name));
}
