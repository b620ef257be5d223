/**
 * One user of locks. It opens a session, takes locks, writes to the resources that they protect,
 * and releases them. Sometimes it pauses while it holds a lock, and writes too late.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@windlass/base';
import {
  type Held,
  isValid,
  type LockNodes,
  type LockRequest,
  type LockSession,
  type Unexpected,
} from '@windlass/lock-client/testing';
import type { Holding, LockChecker } from './lock-checker.ts';

export type LockCounts = {
  sessions: number;
  sessionsLost: number;
  grants: number;
  notGranted: number;
  releases: number;
  lateWrites: number;
  lateWritesRejected: number;
};

export type UserOptions = {
  readonly name: string;
  readonly checker: LockChecker;
  readonly nodes: LockNodes;
  /** Null if no node opens one. */
  readonly open: (ttlMs: number) => Promise<LockSession | null>;
  readonly choose: (random: Random) => LockRequest & { readonly holdMs: number };
  readonly counts: LockCounts;
  readonly random: Random;
  /** Stops the user after its current round. */
  readonly signal: AbortSignal;
};

/** Short, so that a lost session is noticed within a run, but longer than the allowed minimum. */
const ttlsMs = [2_000, 4_000, 8_000] as const;
const roundsMax = 60;
const restMs = { min: 20, max: 150 };
const reopenMs = 500;
const writeEveryMs = 400;
const validateProbability = 0.2;
const sleepProbability = 0.02;
/** How long it sleeps after the end of its session. */
const oversleepMs = { min: 50, max: 2_000 };

export async function runUser(options: UserOptions): Promise<void> {
  const { counts, open, random, signal } = options;
  while (!signal.aborted) {
    const session = await open(random.pick(ttlsMs));
    if (session === null) {
      await sleep(reopenMs);
      continue;
    }
    counts.sessions += 1;
    let isActive = true;
    for (let round = 0; round < roundsMax && isActive && !signal.aborted; round += 1) {
      isActive = await runRound(options, session);
      await sleep(random.integer(restMs.min, restMs.max));
    }
    if (!isActive) counts.sessionsLost += 1;
    await session.close();
  }
}

/** False if the session is over. */
async function runRound(options: UserOptions, session: LockSession): Promise<boolean> {
  const { counts, name, random, checker } = options;
  const request = options.choose(random);
  const floorToken = checker.floorToken();
  const outcome = await session.acquire(request);
  switch (outcome.kind) {
    case 'granted':
      break;
    case 'not-granted':
      counts.notGranted += 1;
      return true;
    case 'lost':
      return false;
    case 'unexpected':
      return reportUnexpected(options, request, outcome);
    default:
      return outcome satisfies never;
  }
  const { held } = outcome;
  counts.grants += 1;
  const { key, kind } = request;
  const holding: Holding = {
    user: name,
    key,
    kind,
    token: held.token,
    remainingMs: held.remainingMs,
  };
  // If the response arrives after the end of the session, the user must not rely on the lock.
  if (held.remainingMs() === 0) return false;
  checker.granted(holding, floorToken);
  if (random.chance(sleepProbability)) return oversleep(options, session, holding);
  if (!(await hold(options, holding, held, request.holdMs))) return false;
  return release(options, holding, held);
}

/** Writes from time to time while the lock is held. False if it was lost. */
async function hold(
  { nodes, random, checker }: UserOptions,
  holding: Holding,
  held: Held,
  holdMs: number,
): Promise<boolean> {
  const untilMs = performance.now() + holdMs;
  do {
    if (held.remainingMs() === 0) return false;
    if (holding.kind.mode === 'exclusive') checker.writes(holding);
    if (random.chance(validateProbability)) {
      const isStillValid = await isValid(nodes, holding, random);
      // The lock is still held after the response, so it was also held during the request.
      if (isStillValid === false && held.remainingMs() > 0) {
        const detail = `token ${holding.token} isn't valid while it is held`;
        checker.report('grant-lost', holding.key, detail, { user: holding.user });
      }
    }
    await sleep(Math.max(0, Math.min(writeEveryMs, untilMs - performance.now())));
  } while (performance.now() < untilMs);
  return held.remainingMs() > 0;
}

async function release(options: UserOptions, holding: Holding, held: Held): Promise<boolean> {
  const { counts, nodes, random, checker } = options;
  checker.leaves(holding);
  const outcome = await held.release();
  if (outcome.kind === 'unexpected') return reportUnexpected(options, holding, outcome);
  if (outcome.kind === 'lost') return false;
  counts.releases += 1;
  if (random.chance(validateProbability) && (await isValid(nodes, holding, random))) {
    const detail = `token ${holding.token} is valid after its release`;
    checker.report('release-lost', holding.key, detail, { user: holding.user });
  }
  return true;
}

/** Like a paused process: it wakes up, and writes before it checks the time. */
async function oversleep(
  { counts, random, checker }: UserOptions,
  session: LockSession,
  holding: Holding,
): Promise<boolean> {
  await session.stopRenewing();
  const lateMs = random.integer(oversleepMs.min, oversleepMs.max);
  await sleep(session.ttlMs + lateMs);
  // The library can't be paused, and still holds the lock.
  if (holding.kind.mode !== 'exclusive' || holding.remainingMs() > 0) return false;
  counts.lateWrites += 1;
  if (!checker.writes(holding)) counts.lateWritesRejected += 1;
  return false;
}

function reportUnexpected(
  { name, checker }: UserOptions,
  { key }: { key: string },
  outcome: Unexpected,
) {
  checker.report(outcome.rule, key, outcome.detail, { user: name });
  return false;
}
