/** Runs hostile clients on real nodes. They use the calls of elections where those mean the same. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@windlass/base';
import type { CallOptions } from '@windlass/grpc';
import { LockCode, LockMode, type Operation, OperationKind } from '@windlass/lock-wire';
import type { LockScope, LockMode as WireMode } from '@windlass/proto/lock/v1';
import { HostileClient, type HostileReply, type HostileRequest } from './hostile-client.ts';
import { type LockCalls, type LockNodes, toPermanentFailure } from './lock-nodes.ts';

export type HostileOptions = {
  readonly nodes: LockNodes;
  /** Of their keys, which no other client may use. */
  readonly prefix: string;
  readonly scope: LockScope;
  readonly ttlMs: number;
  readonly random: Random;
  readonly signal: AbortSignal;
  /** Called for each response that can't be true. */
  readonly report: (problem: string) => void;
};

const clientsCount = 3;
const deadlineMs = 3_000;
/** Time to close the sessions. */
const drainMs = 500;
const ok = (value = 0n): HostileReply => ({ code: LockCode.Ok, value: Number(value) });

/** Runs until the signal aborts. Returns how many operations got a result. */
export async function runHostileClients(options: HostileOptions): Promise<number> {
  const { nodes, prefix, random, report, signal, ttlMs } = options;
  let isOver = false;
  let node = nodes.pick(random);
  const call = (request: HostileRequest, onReply: (reply: HostileReply) => void) => {
    // Mostly the same node, so that calls end up in one batch.
    if (random.chance(0.1)) node = nodes.pick(random);
    const cancelled = new AbortController();
    const how = { deadlineMs, metadata: node.metadata, signal: cancelled.signal };
    send(node.locks, request, how, options).then(onReply, (error: unknown) => {
      const failure = cancelled.signal.aborted ? null : toPermanentFailure(error);
      if (failure?.kind === 'rejected') onReply({ code: failure.code as LockCode, value: 0 });
      else if (failure?.kind === 'broken') report(failure.message);
    });
    return () => cancelled.abort();
  };
  const clients: HostileClient[] = Array.from({ length: clientsCount }, (_none, index) => {
    return new HostileClient({
      name: `hostile-${index}`,
      keys: [`${prefix}a`, `${prefix}b`],
      ttlMs,
      hasCancel: false,
      random,
      nowMs: () => performance.now(),
      after: (delayMs, run) => setTimeout(() => isOver || run(), delayMs).unref(),
      call,
      allHolds: () => clients.flatMap(({ holds }) => holds),
      report,
    });
  });
  for (const client of clients) client.start();
  await once(signal, 'abort');
  for (const client of clients) client.isStopping = true;
  await sleep(drainMs);
  isOver = true;
  return clients.reduce((sum, { completed }) => sum + completed, 0);
}

async function send(
  calls: LockCalls,
  request: HostileRequest,
  how: CallOptions,
  { random, scope }: HostileOptions,
): Promise<HostileReply> {
  if (request.kind === 'open') {
    return ok((await calls.openSession({ ...request, scope }, how)).sessionId);
  }
  if (request.kind === 'get') {
    const { lock } = await calls.get({ key: request.key, scope }, how);
    const holders = (lock?.holders ?? []).map((each) => ({ ...each, token: Number(each.token) }));
    return { ...ok(), holders };
  }
  const session = { sessionId: BigInt(request.sessionId), scope };
  if (request.kind === 'renew') return calls.renewSession(session, how).then(() => ok());
  return operate(calls, { ...session, isElection: random.chance(0.4) }, request.operation, how);
}

async function operate(
  calls: LockCalls,
  session: { readonly sessionId: bigint; readonly scope: LockScope; readonly isElection: boolean },
  { key, kind, metadata, mode, sequence, token, waitMs }: Operation,
  how: CallOptions,
): Promise<HostileReply> {
  const { isElection, scope, sessionId } = session;
  const numbered = { sessionId, sequence: BigInt(sequence) };
  const term = BigInt(token);
  const election = { ...numbered, election: key, term, value: metadata, waitMs, scope };
  if (kind === OperationKind.Acquire) {
    if (isElection && mode === LockMode.Exclusive) {
      return ok((await calls.campaign(election, how)).term);
    }
    const request = { ...numbered, acquire: { key, mode: mode as WireMode, waitMs, scope } };
    const { grant } = await (waitMs === 0 ? calls.tryAcquire : calls.acquire)(request, how);
    return grant === undefined ? { code: LockCode.Held, value: 0 } : ok(grant.token);
  }
  if (kind === OperationKind.Close) await calls.closeSession({ sessionId, scope }, how);
  else if (kind === OperationKind.SetMetadata) await calls.proclaim(election, how);
  else if (isElection) await calls.resign(election, how);
  else await calls.release({ sessionId, release: { key, token: term, scope } }, how);
  return ok();
}
