/**
 * The tour at the end of `make run`, with the real API, workers and cluster:
 *
 * - a deployment is requested, rolled out, scaled and deleted
 * - the members of a team are allowed and denied what their roles say
 * - a database is used and repaired
 * - a lock is taken and handed over
 * - a stream is resharded, and its consumers are scaled
 *
 * It leaves nothing behind, except records in JetStream.
 */

import { formatDuration } from '@windlass/base';
import { getApiUrl } from '../commands/addresses.ts';
import { CommandFailure } from '../commands/failure.ts';
import { runStreamsTour } from '../commands/streams.ts';
import { getLockAddresses, hasRegions } from '../components/lock-managers.ts';
import { kubectl } from '../kubectl.ts';
import { makeCommand, print, printSuccess, warn } from '../print.ts';
import type { StackSettings } from '../settings.ts';
import type { StackFolder } from '../state/folder.ts';
import type { StackState } from '../state/state-file.ts';
import { errorMessage } from '../system-errors.ts';
import { hasSystem, type Only } from '../systems.ts';
import { createTourApi, TourFailure, tourAccess } from './api.ts';
import { tourDatabases } from './databases.ts';
import { tourLocks } from './locks.ts';
import { hasExampleMembers, tourRoles } from './roles.ts';
import {
  deleteDeployment,
  deleteLeftovers,
  request,
  scale,
  type TourContext,
  waitForRollout,
  waitUntilApplied,
} from './steps.ts';

/** In the user's own cluster, the tour creates this namespace and deletes it at the end. */
const tourNamespace = 'windlass-tour';
/** In the local cluster, pods need no image and no node. */
const tourStepDeadlineMs = 60_000;
const externalStepDeadlineMs = 300_000;

/**
 * @param skipped the systems that were running before this start. A tour would disturb their users
 * @throws CommandFailure if the platform doesn't do what it should
 */
export async function runTour(
  folder: StackFolder,
  state: StackState,
  settings: StackSettings,
  skipped: Only,
): Promise<void> {
  const { only, streams } = state.plan;
  const context = only === null ? await showDeploymentsTour(state, settings) : null;
  if (context !== null) await showRolesTour(context, state, settings);
  if (context !== null && state.plan.ports.operator > 0) await showDatabasesTour(context, settings);
  if (hasSystem(only, 'locks') && !hasSystem(skipped, 'locks')) {
    await showLocksTour(state, settings);
  }
  if (streams && !hasSystem(skipped, 'streams')) await showStreamsTour(folder, state);
}

async function showStreamsTour(folder: StackFolder, state: StackState): Promise<void> {
  print();
  print('Tour of streams:');
  if ((await runStreamsTour(folder, state)) === 0) return;
  const see = ['logs', 'monitor'].map((command) => makeCommand(folder.stack, command));
  throw new CommandFailure(`The tour of streams failed. See ${see.join(' and ')}.`);
}

async function showLocksTour(state: StackState, settings: StackSettings): Promise<void> {
  const { lockmgrAddress, lockmgrTlsCaFile } = settings;
  const own = getLockAddresses(state);
  print();
  print('Tour of locks:');
  try {
    await tourLocks({
      addresses: own ?? lockmgrAddress ?? [],
      hasRegions: hasRegions(state),
      caFile: own === null ? lockmgrTlsCaFile : null,
      show,
    });
  } catch (error) {
    throw toTourFailure('locks', error, settings.stack);
  }
}

async function showRolesTour(
  context: TourContext,
  state: StackState,
  { authMode, stack }: StackSettings,
): Promise<void> {
  const canActAsMembers = authMode === 'header' && state.plan.kubernetes.kind === 'own';
  if (!canActAsMembers || !(await hasExampleMembers(context))) return;
  print();
  print('Tour of roles:');
  try {
    await tourRoles(context, getApiUrl(state), show);
  } catch (error) {
    throw toTourFailure('roles', error, stack);
  }
}

async function showDatabasesTour(context: TourContext, { stack }: StackSettings): Promise<void> {
  print();
  print('Tour of databases:');
  try {
    await tourDatabases(context, show);
  } catch (error) {
    throw toTourFailure('databases', error, stack);
  }
}

/** Returns the context, for the parts that follow. Null without credentials. */
async function showDeploymentsTour(
  state: StackState,
  settings: StackSettings,
): Promise<TourContext | null> {
  const access = tourAccess(settings);
  if (access.kind === 'missing') {
    warn(access.message);
    return null;
  }
  const isExternal = state.plan.kubernetes.kind === 'external';
  const kubeconfig = isExternal ? settings.kubeconfig : state.connections.kubeconfig;
  const cluster = kubectl({
    isExternal: isExternal,
    kubeconfig,
    context: isExternal ? settings.kubeContext : null,
  });
  const context: TourContext = {
    api: createTourApi(getApiUrl(state), access.credentials),
    cluster,
    namespace: isExternal ? tourNamespace : 'default',
    stepDeadlineMs: isExternal ? externalStepDeadlineMs : tourStepDeadlineMs,
  };
  print();
  const where = isExternal ? `${state.plan.kubernetes.shown}, namespace ${tourNamespace}` : '';
  const title = 'Tour of deployments';
  print(isExternal ? `${title}, on ${where} (TOUR=0 skips it):` : `${title}:`);
  try {
    if (isExternal) await ensureNamespace(context);
    await runDeploymentSteps(context);
  } catch (error) {
    await cleanUpAfterFailure(context);
    throw toTourFailure('deployments', error, settings.stack);
  } finally {
    if (isExternal) {
      await cluster.run('delete', 'namespace', tourNamespace, '--ignore-not-found', '--wait=false');
    }
  }
  return context;
}

async function runDeploymentSteps(context: TourContext): Promise<void> {
  await show(deleteLeftovers(context));
  const requested = request(context);
  await show(requested.then(({ line }) => line));
  const { id } = await requested;
  await show(waitUntilApplied(context, id));
  await show(waitForRollout(context));
  await show(scale(context));
  await show(deleteDeployment(context, id));
}

/** Waits for a step, and shows its line and duration. */
async function show(step: Promise<string | null>): Promise<void> {
  const startedMs = performance.now();
  const line = await step;
  const took = formatDuration(performance.now() - startedMs).padStart(7);
  if (line !== null) printSuccess(`${took}  ${line}`);
}

/** Cleans up after a failure, to the extent that the platform still works. */
async function cleanUpAfterFailure(context: TourContext): Promise<void> {
  try {
    await deleteLeftovers({ ...context, stepDeadlineMs: 10_000 });
  } catch (error) {
    warn(`Cleanup failed: ${describe(error)}. The next tour deletes any leftovers.`);
  }
}

async function ensureNamespace({ cluster, namespace }: TourContext): Promise<void> {
  const found = await cluster.run('get', 'namespace', namespace, '--ignore-not-found');
  if (found === '') await cluster.run('create', 'namespace', namespace);
}

function toTourFailure(what: string, error: unknown, stack: string): CommandFailure {
  const see = makeCommand(stack, 'logs');
  return new CommandFailure(`The tour of ${what} failed: ${describe(error)}. See ${see}.`);
}

function describe(error: unknown): string {
  const message = errorMessage(error);
  if (error instanceof TourFailure || !(error instanceof Error)) return message;
  return error.cause instanceof Error ? `${message}: ${error.cause.message}` : message;
}
