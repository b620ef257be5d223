/** `make run`: starts the stack, waits for it, and shows the tour and the addresses. */

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { formatDuration } from '@windlass/base';
import {
  type InfraPart,
  liveHolder,
  ownIdentity,
  type ProcessIdentity,
  releaseLock,
  ServersMissingError,
  takeLock,
} from '@windlass/testkit';
import { BuildError, ensureParts } from '@windlass/tool-infra';
import { toLockCluster } from '../components/lock-managers.ts';
import { describeCluster, hasOwnKubectl } from '../kubectl.ts';
import {
  chooseServers,
  describePortProblem,
  listPortRequests,
  lockClusterProblem,
  makePlan,
} from '../planning.ts';
import { describeOtherServers } from '../ports/other-servers.ts';
import { acceptsConnections, findTakenPort } from '../ports/probe.ts';
import { createReservations, type Reservations } from '../ports/reservations.ts';
import { makeCommand, print, printSuccess, warn } from '../print.ts';
import type { StackSettings } from '../settings.ts';
import { makeStackFolder, repositoryDir, type StackFolder } from '../state/folder.ts';
import { setInfrastructureOnly } from '../state/holds.ts';
import { readLockCluster, writeLockCluster } from '../state/lock-cluster.ts';
import { readOtherStacksPorts } from '../state/other-stacks.ts';
import {
  appComponentNames,
  getComponentApp,
  type OperatorName,
  type StackPlan,
} from '../state/plan.ts';
import { runningState, wakeSupervisor } from '../state/stack.ts';
import { readKnownState, type StackState } from '../state/state-file.ts';
import { errorMessage } from '../system-errors.ts';
import { addSystems, hasAllSystems, type Only } from '../systems.ts';
import { runTour } from '../tour/tour.ts';
import { addressLines } from './addresses.ts';
import { CommandFailure } from './failure.ts';
import { startSupervisor } from './start-supervisor.ts';
import { cleanUp, stopSupervisor } from './stop.ts';
import { waitForStart } from './wait-for-start.ts';

const startPollMs = 50;
/** The console builds in seconds, but takes far longer while Kubernetes is compiled. */
const buildDeadlineMs = 300_000;

/** The exit code that shells expect after Ctrl-C. */
const exitInterrupted = 130;

/** Resolves with the exit code. */
export async function run(folder: StackFolder, requested: StackSettings): Promise<number> {
  const running = runningState(folder);
  const earlier = running === null ? [] : running.plan.only;
  const settings = { ...requested, only: addSystems(earlier, requested.only) };
  const isNew =
    running === null || hasAllSystems(earlier, requested.only)
      ? await bringUp(folder, requested, 'everything')
      : await restartWithMore(folder, settings, running);
  process.once('SIGINT', () => {
    const see = ['status', 'stop'].map((command) => makeCommand(folder.stack, command));
    print(`\nThe stack keeps running in the background. See ${see.join(' and ')}.`);
    process.exit(exitInterrupted);
  });
  const building = requested.only === null ? buildClients() : null;
  const [state] = await Promise.all([waitOrChooseAgain(folder, settings, isNew), building]);
  // stack.sh notes the time before it installs anything.
  const startedMs = Number(process.env['WINDLASS_STARTED_MS'] ?? performance.timeOrigin);
  const readyAfter = formatDuration(Date.now() - startedMs);
  if (isNew) printSuccess(`Windlass is ready (${readyAfter})`);
  else print('Windlass is ready.');
  try {
    if (settings.tour && isNew) await showTour(folder, state, settings, earlier);
  } finally {
    print();
    for (const line of addressLines(folder, state)) print(line);
  }
  return 0;
}

/** Other programs ignore our reservations, so one can take a port before its server listens. */
async function waitOrChooseAgain(
  folder: StackFolder,
  settings: StackSettings,
  isNew: boolean,
): Promise<StackState> {
  try {
    return await waitForStart(folder, settings);
  } catch (error) {
    const state = isNew && error instanceof CommandFailure ? runningState(folder) : null;
    const taken = state === null ? null : await findTakenPort(state.components);
    if (state === null || taken === null) throw error;
    warn(`Another program has taken port ${taken}. Restarting the stack.`);
    await stopSupervisor(state.supervisor, folder);
    await bringUp(folder, settings, 'everything');
    return waitForStart(folder, settings);
  }
}

/**
 * Adds systems to a running stack. That takes a restart, because a supervisor's plan can't change.
 * The data stays on disk.
 *
 * @returns true if this call started the new supervisor
 */
async function restartWithMore(
  folder: StackFolder,
  settings: StackSettings,
  running: StackState,
): Promise<boolean> {
  // The running systems stay available during downloads, and if one of them fails.
  await ensurePrograms(settings, chooseOperator(settings, running));
  print('Restarting the stack to add the missing systems. Its data is kept.');
  await stopSupervisor(running.supervisor, folder);
  try {
    return await bringUp(folder, settings, 'everything');
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    const restart = makeCommand(folder.stack, 'restart');
    throw new CommandFailure(
      `${error.message}\nThe stack is stopped now. Run ${restart} to start its earlier systems again.`,
    );
  }
}

async function showTour(
  folder: StackFolder,
  state: StackState,
  settings: StackSettings,
  skipped: Only,
): Promise<void> {
  print('Here is a tour of its features. The addresses follow at the end.');
  try {
    await runTour(folder, state, settings, skipped);
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    const stop = makeCommand(folder.stack, 'stop');
    throw new CommandFailure(`${error.message} The stack keeps running until you run ${stop}.`);
  }
}

/**
 * Starts the supervisor unless it already runs, and lets it start the apps or only the servers.
 *
 * @returns true if this call started it
 */
export async function bringUp(
  folder: StackFolder,
  settings: StackSettings,
  what: 'everything' | 'infrastructure',
): Promise<boolean> {
  makeStackFolder(folder);
  const supervisor = await waitForOtherStart(folder);
  if (supervisor !== null) {
    if (what === 'everything') {
      print(`Stack ${folder.stack} is already running (supervisor pid ${supervisor.pid}).`);
      warnAboutChangedSettings(folder, settings);
      setInfrastructureOnly(folder.holds, false);
      wakeSupervisor(folder);
    }
    return false;
  }
  try {
    await startStack(folder, settings, what);
    return true;
  } finally {
    releaseLock(folder.startLockFile, ownIdentity());
  }
}

/** Returns the running supervisor, or null with the start lock held if there is none. */
async function waitForOtherStart(folder: StackFolder): Promise<ProcessIdentity | null> {
  let isReported = false;
  for (;;) {
    const other = takeLock(folder.startLockFile, ownIdentity());
    const supervisor = liveHolder(folder.lockFile);
    if (supervisor !== null) {
      if (other === null) releaseLock(folder.startLockFile, ownIdentity());
      return supervisor;
    }
    if (other === null) return null;
    if (!isReported) print(`Waiting for another command to start the stack (pid ${other.pid})`);
    isReported = true;
    await sleep(startPollMs);
  }
}

async function startStack(
  folder: StackFolder,
  settings: StackSettings,
  what: 'everything' | 'infrastructure',
): Promise<void> {
  const last = readKnownState(folder.stateFile);
  const { survivors } = await cleanUp(folder, 'background');
  if (survivors > 0)
    throw new CommandFailure('Some processes from an earlier run could not be stopped.');
  const operator = chooseOperator(settings, last);
  await ensurePrograms(settings, operator);
  await using reservations = createReservations();
  const plan = await planStart(folder, { ...settings, operator }, last, reservations);
  announce(plan);
  const otherStacksPorts = readOtherStacksPorts(folder);
  const hasServer = async (port: number) =>
    !otherStacksPorts.has(port) && (await acceptsConnections(port));
  const otherServers = plan.only === null ? await describeOtherServers(settings, hasServer) : [];
  for (const line of otherServers) print(line);
  setInfrastructureOnly(folder.holds, what === 'infrastructure');
  await startSupervisor(folder, plan);
}

/**
 * Warns about settings that only take effect at a start: ports, the user's servers and cluster,
 * and the number of copies.
 */
function warnAboutChangedSettings(folder: StackFolder, settings: StackSettings): void {
  const state = runningState(folder);
  if (state === null) return;
  const { plan } = state;
  const restart = makeCommand(folder.stack, 'restart');
  for (const { explicit, name, preferred, variable } of listPortRequests(settings)) {
    if (!explicit || plan.ports[name] === preferred) continue;
    warn(
      `${variable}=${preferred} takes effect after a restart. Run ${restart} with this setting.`,
    );
  }
  for (const [variable, url, { kind }] of [
    ['DATABASE_URL', settings.databaseUrl, plan.postgres],
    ['NATS_URL', settings.natsUrl, plan.nats],
  ] as const) {
    if (url === null || kind === 'external') continue;
    warn(`${variable} takes effect after a restart. Run ${restart} with this setting.`);
  }
  if (settings.kubeconfig === null && plan.kubernetes.kind === 'external') {
    const { shown } = plan.kubernetes;
    warn(`The stack is using your cluster: ${shown}. Run ${restart} to switch to a local one.`);
  }
  if (settings.kubeconfig !== null && plan.kubernetes.kind === 'own') {
    warn(`The stack is using its own cluster. Run ${restart} to switch to the one in KUBECONFIG.`);
  }
  if (settings.only !== null) return;
  const running = appComponentNames(plan).map(getComponentApp);
  const isSinglePod = running.includes('app');
  if (settings.singlePod !== isSinglePod) {
    const form = isSinglePod ? 'one process' : 'separate processes';
    warn(`The stack is running as ${form}. Run ${restart} with these settings to change that.`);
  }
  const requestedCounts = {
    app: isSinglePod ? settings.replicas : null,
    worker: isSinglePod ? null : settings.workers,
    watcher: isSinglePod ? null : settings.watchers,
    lockmgr:
      settings.lockmgrs === null
        ? null
        : Number(settings.lockmgrs) + Number(settings.regions ?? 1) - 1,
  };
  for (const app of ['app', 'worker', 'watcher', 'lockmgr'] as const) {
    const count = running.filter((each) => each === app).length;
    const requested = requestedCounts[app];
    if (requested === null || count === requested) continue;
    warn(`The ${app} count is ${count}, not ${requested}. Run ${restart} with these settings.`);
  }
}

/** A stack keeps its operator, because another one couldn't manage the existing databases. */
function chooseOperator(
  { only, operator, stack }: StackSettings,
  last: StackState | null,
): OperatorName | null {
  const present = last?.plan.operator ?? null;
  if (only !== null) return present;
  if (operator !== null && present !== null && operator !== present) {
    throw new CommandFailure(
      `OPERATOR=${operator}: the databases of this stack are managed by ${present}. ` +
        `Set STACK to use another stack, or run ${makeCommand(stack, 'clean')} to delete this one's data.`,
    );
  }
  return operator ?? present ?? 'kubedb';
}

/**
 * Gets missing programs that a start needs immediately. This takes a minute, once. The rest of the
 * cluster is compiled later, while everything else already runs.
 */
async function ensurePrograms(
  settings: StackSettings,
  operator: OperatorName | null,
): Promise<void> {
  const { kubeconfig, stack } = settings;
  // Otherwise Kubernetes might be compiled first, only to run kubectl.
  if (kubeconfig !== null && !kubeconfig.split(delimiter).some((file) => existsSync(file))) {
    throw badKubeconfig(stack, kubeconfig, 'no such file');
  }
  const { kubernetes, nats, postgres } = chooseServers(settings, kubeconfig);
  const compiled: InfraPart[] = nats.kind === 'own' ? ['nats'] : [];
  if (kubernetes.kind === 'own' && operator === 'cloudnative-pg') compiled.push('cnpg');
  // With micromamba, PostgreSQL comes together with Kubernetes.
  const needsPostgres = postgres.kind === 'own' || kubernetes.kind === 'own';
  const installed: InfraPart[] = needsPostgres ? ['postgres'] : [];
  if (kubernetes.kind === 'external' && !hasOwnKubectl()) installed.push('kubernetes');
  const options = { output: process.stdout };
  try {
    await Promise.all([ensureParts(installed, options), ensureParts(compiled, options)]);
  } catch (error) {
    if (!(error instanceof BuildError || error instanceof ServersMissingError)) throw error;
    throw new CommandFailure(error.message);
  }
}

async function planStart(
  folder: StackFolder,
  settings: StackSettings,
  last: StackState | null,
  reservations: Reservations,
): Promise<StackPlan> {
  const lockCluster = readLockCluster(folder);
  const problem = lockClusterProblem(settings, lockCluster);
  if (problem !== null) throw new CommandFailure(problem);
  const cluster =
    settings.kubeconfig === null ? null : await describeUserCluster(settings, settings.kubeconfig);
  const remembered = last?.plan.ports ?? {};
  // In this order, because another start only releases a port once its state has it.
  const claim = async (port: number) =>
    (await reservations.take(port)) && !readOtherStacksPorts(folder).has(port);
  const plan = await makePlan(settings, remembered, cluster, lockCluster, claim);
  if (!plan.ok)
    throw new CommandFailure(
      plan.error.map((each) => describePortProblem(each, folder.stack)).join('\n'),
    );
  if (lockCluster === null && plan.value.lockmgr.kind === 'own') {
    writeLockCluster(folder, toLockCluster(plan.value));
  }
  return plan.value;
}

async function describeUserCluster(
  { kubeContext, stack }: StackSettings,
  kubeconfig: string,
): Promise<string> {
  try {
    return await describeCluster(kubeconfig, kubeContext);
  } catch (error) {
    throw badKubeconfig(stack, kubeconfig, errorMessage(error));
  }
}

function badKubeconfig(stack: string, kubeconfig: string, why: string): CommandFailure {
  const remedy = `To use a local cluster, run ${makeCommand(stack, 'run KUBECONFIG=')}.`;
  return new CommandFailure(`KUBECONFIG=${kubeconfig}: ${why}. ${remedy}`);
}

function announce(plan: StackPlan): void {
  for (const { name, from, to } of plan.moved) {
    warn(`Port ${from} is in use, so ${name} will listen on ${to}.`);
  }
  for (const name of ['postgres', 'nats', 'kubernetes', 'lockmgr', 'aws'] as const) {
    const choice = plan[name];
    if (choice.kind === 'external') warn(`Using external ${name}: ${choice.shown}`);
  }
}

/** The API serves both. */
async function buildClients(): Promise<void> {
  await Promise.all([
    build('console', 'apps/console/scripts/build.ts'),
    build('package of the command line', 'tools/check/src/bundle/pack-cli.ts'),
  ]);
}

/** Only warns if it fails, because everything else works without it. */
async function build(name: string, script: string): Promise<void> {
  const options = { cwd: repositoryDir, timeout: buildDeadlineMs };
  try {
    await promisify(execFile)(process.execPath, [script], options);
  } catch (error) {
    warn(`The ${name} could not be built: ${errorMessage(error)}`);
  }
}
