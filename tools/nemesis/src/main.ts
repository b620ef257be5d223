/** `npm run nemesis`: injects faults in the running stack, and checks its guarantees. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { getErrorMessage, seededRandom } from '@windlass/base';
import { connectKube } from '@windlass/kube';
import { connectNats } from '@windlass/nats';
import { createLog, createMetrics, LogLevel } from '@windlass/telemetry';
import {
  describePartialStack,
  getComponentApp,
  getLockAddresses,
  runningState,
  type StackFolder,
  type StackState,
  stackFolder,
} from '@windlass/tool-stack';
import { watchCrashes } from './crashes.ts';
import { processFaults } from './faults/process-faults.ts';
import { planSchedule } from './faults/schedule.ts';
import { stackProcesses } from './faults/stack-processes.ts';
import { runNemesis } from './nemesis.ts';
import { formatCommand, type Options, parseOptions, usage } from './options.ts';
import { summaryLines, violationLines } from './report.ts';
import { combineWorkloads } from './workloads/combine.ts';
import { createDatabasesWorkload } from './workloads/databases/databases.ts';
import { createDeploymentsWorkload } from './workloads/deployments/deployments.ts';
import { createLocksWorkload } from './workloads/locks/locks.ts';
import { createTenantLocksWorkload } from './workloads/locks/tenant-locks.ts';
import { createPeopleWorkload } from './workloads/people/people.ts';
import { createReleasesWorkload } from './workloads/releases/releases.ts';

/** An operation on a database takes seconds, a change of a deployment less than one. */
const databasesShare = 0.25;

const exitCodes = { ok: 0, violations: 1, usage: 2, interrupted: 130 } as const;

// Attempts to reconnect to a frozen NATS server leave sockets open, which would keep this running.
process.exit(await main());

async function main(): Promise<number> {
  let options: Options | 'help';
  let folder: StackFolder;
  try {
    options = parseOptions(process.argv.slice(2), process.env['STACK'] ?? 'default');
    if (options === 'help') {
      print(usage);
      return exitCodes.ok;
    }
    folder = stackFolder(options.stack);
  } catch (error) {
    print(getErrorMessage(error));
    print(usage);
    return exitCodes.usage;
  }
  const processes = stackProcesses(folder);
  const unready = processes.unready();
  const state = runningState(folder);
  if (state === null || unready !== null) {
    const remedy = `Start it with \`make run STACK=${options.stack}\`.`;
    print(`The stack ${options.stack} isn't ready: ${unready ?? 'it has no state'}. ${remedy}`);
    return exitCodes.usage;
  }
  if (state.plan.only !== null) {
    print(`The nemesis needs all systems. ${describePartialStack(options.stack, state.plan.only)}`);
    return exitCodes.usage;
  }
  return runOnStack(options, folder, {
    apiUrls: listApiUrls(state),
    lockAddresses: getLockAddresses(state) ?? requireEnv('LOCKMGR_ADDRESS').split(','),
    databaseUrl: state.connections.databaseUrl ?? requireEnv('DATABASE_URL'),
    natsUrl: state.connections.natsUrl ?? requireEnv('NATS_URL'),
    kubeconfigPath: state.connections.kubeconfig ?? requireEnv('KUBECONFIG'),
  });
}

type Endpoints = {
  readonly apiUrls: readonly string[];
  readonly lockAddresses: readonly string[];
  readonly databaseUrl: string;
  readonly natsUrl: string;
  readonly kubeconfigPath: string;
};

async function runOnStack(
  options: Options,
  folder: StackFolder,
  { apiUrls, databaseUrl, kubeconfigPath, lockAddresses, natsUrl }: Endpoints,
): Promise<number> {
  const processes = stackProcesses(folder);
  // Runs whenever this process exits, except after SIGKILL. thaw-guard.ts covers that case.
  process.on('exit', processes.thawAll);
  const own = processes.own();
  const crashes = watchCrashes(
    folder.logs,
    own.filter((name) => getComponentApp(name) !== null),
  );
  const interrupted = interruption();
  const random = seededRandom(options.seed);
  const log = quietLog(join(folder.logs, 'nemesis.log'));
  const metrics = createMetrics('nemesis');
  const kube = await connectKube({ kubeconfigPath, context: null, log, metrics });
  const connection = { url: natsUrl, tls: null, credentials: null };
  const bus = await connectNats({ ...connection, name: 'nemesis', log, metrics });
  const outageMs = {
    min: options.outageSecondsMin * 1_000,
    max: options.outageSecondsMax * 1_000,
  };
  const runId = `${options.seed}-${Date.now().toString(36)}`;
  const deployments = createDeploymentsWorkload({
    apiUrls,
    databaseUrl,
    kube,
    bus,
    natsPrefix: process.env['NATS_SUBJECT_PREFIX'] ?? 'windlass',
    runId,
    ratePerSecond: options.rate,
    outageMsMax: outageMs.max,
    random: random.child('deployments'),
  });
  const locks = createLocksWorkload({
    addresses: lockAddresses,
    components: own.filter((name) => getComponentApp(name) === 'lockmgr'),
    runId,
    random: random.child('locks'),
  });
  const tenantLocks = await createTenantLocksWorkload(runId, random.child('tenant locks'));
  // Only the stand-in for KubeDB can simulate failures. A real operator would take minutes.
  const databases = own.includes('kubedb')
    ? [
        createDatabasesWorkload({
          apiUrls,
          databaseUrl,
          kube,
          runId,
          ratePerSecond: options.rate * databasesShare,
          random: random.child('databases'),
        }),
      ]
    : [];
  const people = createPeopleWorkload({
    apiUrls,
    kubeconfigPath,
    runId,
    random: random.child('people'),
  });
  // The images of the releases only work on simulated pods.
  const releases = own.includes('kwok')
    ? [
        createReleasesWorkload({
          apiUrls,
          databaseUrl,
          kube,
          runId,
          random: random.child('releases'),
        }),
      ]
    : [];
  const workload = combineWorkloads([
    deployments,
    people,
    ...releases,
    locks,
    tenantLocks,
    ...databases,
  ]);
  const durationMs = options.minutes * 60_000;
  const faults = [...processFaults(own, outageMs), ...workload.faults];
  print(`Running the nemesis on stack ${options.stack} with seed ${options.seed}`);
  try {
    const run = await runNemesis({
      processes,
      schedule: planSchedule(
        faults,
        durationMs,
        options.gapSeconds * 1_000,
        random.child('schedule'),
      ),
      workload,
      durationMs,
      settleMs: options.settleMinutes * 60_000,
      random,
      signal: interrupted,
      print,
    });
    if (interrupted.aborted) {
      print('Interrupted. All faults were reverted, but nothing was checked.');
      return exitCodes.interrupted;
    }
    const violations = [...crashes.check(), ...run.violations];
    const result = { ...run, violations };
    for (const line of violationLines(violations, folder.logs)) print(line);
    const rows = [
      ...(await workload.summary()),
      {
        name: 'revision leases lost to another worker',
        value: String(crashes.revisionLeasesLost()),
      },
    ];
    for (const line of summaryLines(result, rows)) print(line);
    print(`To reproduce this run: ${formatCommand(options)}`);
    if (violations.length > 0) return exitCodes.violations;
    await workload.clear();
    return exitCodes.ok;
  } finally {
    await workload.close();
    await bus.close();
    kube.close();
  }
}

/** Each replica of the single pod has an API. With separate apps, there is only one. */
function listApiUrls({ plan }: StackState): readonly string[] {
  const ports = Object.entries(plan.ports).flatMap(([name, port]) =>
    port > 0 && (name === 'api' || getComponentApp(name) === 'app') ? [port] : [],
  );
  return [...new Set(ports)].map((port) => `http://127.0.0.1:${port}`);
}

/** Aborts at the first SIGINT or SIGTERM; a second one exits immediately. */
function interruption(): AbortSignal {
  const controller = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM'] as const) {
    process.on(name, () => {
      if (controller.signal.aborted) process.exit(exitCodes.interrupted);
      print(`${name}: reverting all faults`);
      controller.abort();
    });
  }
  return controller.signal;
}

/** The clients log lost connections. These are expected here, so they go to a file. */
function quietLog(path: string) {
  const destination = { write: (line: string) => appendFileSync(path, line) };
  return createLog({ app: 'nemesis', level: LogLevel.Info, format: 'json', destination });
}

function requireEnv(name: string): string {
  const value = process.env[name];
  if (value !== undefined) return value;
  throw new Error(
    `The stack uses an external server. Set ${name} to the same value as for \`make run\`.`,
  );
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
