/** Starts the restore tests that are due. Every replica runs this, and PostgreSQL coordinates them. */
import { ok } from '@windlass/base';
import { type DatabaseRecord, systemActor, takeTestTurn } from '@windlass/database-store';
import { WindlassError } from '@windlass/errors';
import { createDueWork, type Loop, type Task } from '@windlass/lifecycle';
import type { Log } from '@windlass/telemetry';
import { type Caller, type CallerTeams, toScope } from '../common/http/caller.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { acceptTest, prepareCopy } from './verify.ts';

type ScheduleDeps = DatabaseDeps & {
  readonly getTeams: () => CallerTeams | Promise<CallerTeams>;
  readonly intervalMs: number;
  readonly log: Log;
};

/** Per interval. Each attempt reads from the cluster. */
const attemptsMax = 20;
/** Longer than a claim of five minutes, after which a failed attempt is repeated. */
const patienceMs = 360_000;

export function createRestoreTestLoop(deps: ScheduleDeps): Loop {
  const work = createDueWork({
    concurrency: 1,
    patienceMs,
    lease: () => claimTests(deps),
    onError: (database, error) => deps.log.warn('restore_test_not_started', { database, error }),
  });
  return { name: 'restore tests', intervalMs: deps.intervalMs, ...work };
}

/** Ends after the first test that starts, so that tests that are due together are spread out. */
async function* claimTests(deps: ScheduleDeps): AsyncIterable<Task> {
  let hasStarted = false;
  const startOrSkip = async (original: DatabaseRecord) => {
    try {
      await startClaimedTest(deps, original);
      hasStarted = true;
    } catch (error) {
      if (!(error instanceof WindlassError)) throw error;
      await deps.databases.skipTest(original.id, describeRejection(error));
    }
    return true;
  };
  for (let attempts = 0; attempts < attemptsMax; attempts += 1) {
    const original = await deps.databases.claimDueTest(deps.limits.deadlineMs);
    if (original === null) return;
    yield { key: original.name, run: () => startOrSkip(original) };
    // With a single slot, the task has finished by now.
    if (hasStarted) return;
  }
}

async function startClaimedTest(deps: ScheduleDeps, original: DatabaseRecord): Promise<void> {
  const caller = toSystemCaller(await deps.getTeams());
  const copy = await prepareCopy(deps, caller, original);
  const context = {
    ...deps.limits,
    scope: toScope(caller),
    teamNamespaces: caller.teams.all,
    actor: systemActor,
    key: null,
    payloadHash: '',
    traceparent: null,
  };
  const accepted = await deps.databases.transaction(async (tx) => {
    const hasTurn = await takeTestTurn(tx, original, context.deadlineMs);
    return hasTurn ? acceptTest(tx, context, original, ok(copy)) : null;
  });
  if (accepted !== null) deps.onCommitted(accepted.database);
}

function toSystemCaller(teams: CallerTeams): Caller {
  const login = { remoteAddress: '', expiresAtMs: null, groups: [], groupsOmitted: false };
  return { ...systemActor, ...login, teams };
}

function describeRejection({ code, message, fields }: WindlassError): string {
  // Its fields list the namespaces that the caller can use, which are those of all teams.
  if (code === 'policy-violation') return 'New databases are not allowed in its namespace.';
  if (code === 'quota-exceeded') return `The copy ${fields[0]?.message}.`;
  const problems = fields.map((each) => `The copy's ${each.field} ${each.message}.`);
  return [message, ...problems].join(' ');
}
