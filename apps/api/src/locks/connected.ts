/**
 * The calls to the lock manager. With the admin token, its responses contain session IDs. These are
 * secrets, so only return what `presentLock` has copied.
 *
 * Read next: nodes.ts (which node is called), and @windlass/lock-status (what users see).
 */
import { pause, systemClock } from '@windlass/base';
import type { Diagnosis, PartReport } from '@windlass/diagnosis';
import { getErrorCode, WindlassError } from '@windlass/errors';
import { GrpcError, watchClientCredentials } from '@windlass/grpc';
import { runLoop } from '@windlass/lifecycle';
import {
  describeLongestContended,
  diagnoseLock,
  type LockState,
  type Mode,
  presentLock,
  type ScopedLock,
  type ScopeName,
} from '@windlass/lock-status';
import { type Lock, LockMode, LockScope } from '@windlass/proto/lock/v1';
import type { Actor } from '@windlass/team-model';
import { countFitting, invalidCursor } from '../common/http/page.ts';
import { findNamespace, isTenant } from './access.ts';
import { type ClusterWatch, watchCluster } from './cluster-watch.ts';
import {
  forceReleaseAction,
  type LockConnectionDeps,
  type LockDeps,
  type LocksQuery,
} from './dependencies.ts';
import { isTransient, LockNodes } from './nodes.ts';
import { type ForceRelease, keyBytesMax, type LockList } from './schemas.ts';
import { createSharedCalls } from './shared-calls.ts';

/** For each prefix, the leader reads all its keys. Further prefixes are on the next page. */
const prefixesPerPageMax = 20;
/** How many pages of contended locks the overview searches per scope, and the page size. */
const contendedPagesMax = 10;
const contendedPageSize = 1_000;
/** If the search takes longer, the overview uses its last result, up to the maximum age. */
const contendedWaitMs = 400;
const contendedAgeMsMax = 10_000;
const scopes = ['REGIONAL', 'GLOBAL'] as const;
const readingAdvice =
  "Set the API's LOCKS_TOKEN to the lock manager's ADMIN_TOKEN, or to a client's token whose namespace is in clientAuth.readers.";

type Connection = LockConnectionDeps & {
  readonly nodes: LockNodes;
  readonly cluster: ClusterWatch;
};

/** @throws Error if a file for TLS can't be read */
export function connectLocks(deps: LockConnectionDeps): LockDeps {
  const { settings, lifetime, log, metrics } = deps;
  const {
    locksCaFile: caFile,
    locksCertFile: certificateFile,
    locksKeyFile: privateKeyFile,
  } = settings;
  const own = certificateFile && privateKeyFile && { certificateFile, privateKeyFile };
  const { credentials, stop } = watchClientCredentials(caFile ? { caFile, ...own } : null, log);
  const getToken = () => settings.locksToken;
  const nodes = new LockNodes(settings.locksAddress, { credentials, metrics }, getToken);
  lifetime.onStop('locks', () => {
    stop();
    nodes.close();
  });
  const cluster = watchCluster(nodes, lifetime.signal);
  void runLoop(cluster.loop, lifetime.signal, deps);
  const connection = { ...deps, nodes, cluster };
  // Each team's namespace has its own limit, so that one team's requests can't block those of other
  // teams, or of the people on call.
  const pages = new Map<string, ReturnType<typeof createSharedCalls<LockList>>>();
  const getPages = ({ isMember, prefixes: [prefix = ''] }: LocksQuery) => {
    const namespace = isMember ? prefix.slice(0, prefix.indexOf('/')) : '';
    return pages.getOrInsertComputed(namespace, () =>
      createSharedCalls<LockList>(systemClock.monotonicMs),
    );
  };
  return {
    isConnected: true,
    enforcesTenants: cluster.enforcesTenants,
    report: createReporter(connection),
    diagnose: (key, isMember) => diagnose(connection, key, isMember),
    cluster: cluster.read,
    list: (query) => getPages(query).get(JSON.stringify(query), () => readPage(connection, query)),
    forceRelease: (...args) =>
      forceRelease(connection, ...args).finally(() => {
        pages.clear();
        cluster.clear();
      }),
  };
}

/** Adds the longest contended lock to the overview's summary line, or why it can't be read. */
function createReporter(connection: Connection): () => Promise<PartReport> {
  const searches = createSharedCalls<void>(systemClock.monotonicMs);
  let last: { readonly text: string | null; readonly atMs: number } | null = null;
  const search = async () => {
    // The cluster's report already covers an outage.
    const lists = scopes.map((scope) => listContended(connection, scope).catch(ignoreOutage));
    const text = await Promise.all(lists).then(
      (found) => describeLongestContended(found.flat()),
      (error: unknown) => {
        if (isDenial(error)) return `the API may not read locks. ${readingAdvice}`;
        throw error;
      },
    );
    last = { text, atMs: systemClock.nowMs() };
  };
  return async () => {
    const searching = searches.get('contended', search);
    const [report] = await Promise.all([
      connection.cluster.report(),
      Promise.race([searching, pause(contendedWaitMs)]),
    ]);
    const isRecent = last !== null && systemClock.nowMs() - last.atMs < contendedAgeMsMax;
    // Without a recent result, respond late rather than omit the lock.
    if (!isRecent && report.problems.length === 0) await searching;
    return last?.text ? { ...report, summary: `${report.summary}; ${last.text}` } : report;
  };
}

function ignoreOutage(error: unknown): readonly never[] {
  if (error instanceof WindlassError || (error instanceof GrpcError && !isDenial(error))) return [];
  throw error;
}

async function listContended({ nodes, cluster }: Connection, scope: ScopeName) {
  const { state, waiterCount, enforcesTenants } = await cluster.read(scope);
  const found: ScopedLock[] = [];
  // With tenants, the call also shows whether the API may read.
  if (state !== 'working' || (waiterCount === 0 && !enforcesTenants)) return found;
  let pageToken = '';
  for (let count = 0; count < contendedPagesMax; count += 1) {
    const request = {
      scope: LockScope[scope],
      waitedOnly: true,
      pageSize: contendedPageSize,
      pageToken,
    };
    const page = await nodes.call((calls, options) => calls.list(request, options));
    found.push(...page.locks.map((lock) => ({ scope, lock: toLockState(lock) })));
    pageToken = page.nextPageToken;
    if (pageToken === '') break;
  }
  return found;
}

/** Rejects if the lock isn't found, and a scope couldn't be searched. */
async function diagnose(
  { nodes, cluster }: Connection,
  key: string,
  isMember: boolean,
): Promise<Diagnosis[]> {
  if (Buffer.byteLength(key) > keyBytesMax) return [];
  const results = await Promise.allSettled(
    scopes.map(async (scope) => {
      const view = await cluster.read(scope);
      if (view.state === 'off' || (isMember && !isTenant(view, key.split('/')[0] ?? ''))) return [];
      await requireWorking(cluster, scope);
      const request = { scope: LockScope[scope], key };
      const { lock } = await nodes.call((calls, options) => calls.get(request, options));
      if (!lock?.holderCount) return [];
      return [diagnoseLock({ scope, lock: toLockState(lock) }, systemClock.nowMs())];
    }),
  );
  const found = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  const failed = results.find((result) => result.status === 'rejected');
  if (found.length === 0 && failed !== undefined) throw toListError(failed.reason);
  return found;
}

/** The cursor is the last key, so it is valid for all prefixes. It never widens a prefix. */
async function readPage({ nodes, cluster }: Connection, query: LocksQuery): Promise<LockList> {
  const { scope, prefixes, waited: waitedOnly, limit, cursor: pageToken } = query;
  await requireWorking(cluster, scope);
  const afterKey = Buffer.from(pageToken, 'base64url').toString();
  const first = Math.max(
    0,
    prefixes.findLastIndex((prefix) => prefix <= afterKey),
  );
  const locks: Lock[] = [];
  let nextCursor: string | null = null;
  for (const [index, prefix] of prefixes.slice(first).entries()) {
    if (index === prefixesPerPageMax) {
      // `shop.` sorts before `shop/`, and after the keys of all earlier namespaces.
      nextCursor = Buffer.from(prefix.replace('/', '.')).toString('base64url');
      break;
    }
    const pageSize = limit - locks.length;
    const request = { scope: LockScope[scope], prefix, waitedOnly, pageSize, pageToken };
    const page = await nodes
      .call((calls, options) => calls.list(request, options))
      .catch((error: unknown) => {
        // The first page has passed with the same filters.
        const isInvalid = error instanceof GrpcError && error.codeName === 'INVALID_ARGUMENT';
        throw isInvalid && pageToken ? invalidCursor() : toListError(error);
      });
    locks.push(...page.locks);
    // A full page always has a token.
    nextCursor = page.nextPageToken || null;
    if (nextCursor !== null) break;
  }
  const readAtMs = systemClock.nowMs();
  const presented = locks.map((lock) => presentLock(toLockState(lock), readAtMs));
  const items = presented.slice(0, countFitting(presented));
  if (items.length < presented.length)
    nextCursor = Buffer.from(items.at(-1)?.key ?? '').toString('base64url');
  return {
    items,
    nextCursor,
    readAt: new Date(readAtMs).toISOString(),
  };
}

function toLockState(lock: Lock): LockState {
  const waiters = lock.waiters.map((waiter) => ({ ...waiter, mode: toMode(waiter.mode) }));
  return { ...lock, mode: toMode(lock.mode), waiters };
}

function toMode(mode: LockMode): Mode {
  if (mode === LockMode.SHARED) return 'shared';
  return mode === LockMode.SEMAPHORE ? 'semaphore' : 'exclusive';
}

/** Writes the audit entry first, so that no lock is ever released without one. */
async function forceRelease(
  connection: Connection,
  request: ForceRelease,
  actor: Actor,
  namespaces: readonly string[],
) {
  const { nodes, cluster, journal, log, settings } = connection;
  const { scope, key, token, reason } = request;
  await requireWorking(cluster, scope);
  const view = await cluster.read(scope);
  await requireHeld(connection, request);
  const entry = {
    ...actor,
    action: forceReleaseAction,
    target: key,
    namespace: findNamespace(
      key,
      namespaces.filter((each) => isTenant(view, each)),
    ),
    revision: null,
    detail: `${scope} #${token}: ${reason}`,
  };
  await journal.audit({ ...entry, outcome: 'accepted' });

  // The lock manager only knows that the caller has the admin token.
  const why = `${actor.userId}: ${reason}`;
  const message = { scope: LockScope[scope], key, token: BigInt(token), reason: why };
  try {
    await nodes.call((calls, options) => calls.forceRelease(message, options));
  } catch (error) {
    const failure = toReleaseError(error, request, settings.locksToken !== null);
    const outcome = getErrorCode(failure);
    // ../audit/rejections.ts records conflicts, as for all endpoints.
    if (outcome !== 'conflict') {
      await journal.audit({ ...entry, outcome }).catch((cause: unknown) => {
        log.warn('audit_write_failed', { action: entry.action, outcome, error: cause });
      });
    }
    throw failure;
  }
}

/** Without this check, the audit trail would record the release of a lock that was already free. */
async function requireHeld({ nodes, settings }: Connection, request: ForceRelease): Promise<void> {
  const { scope, key, token } = request;
  const message = { scope: LockScope[scope], key, token: BigInt(token) };
  const { valid } = await nodes
    .call((calls, options) => calls.validate(message, options))
    .catch((cause: unknown) => {
      if (!(cause instanceof GrpcError)) throw cause;
      if (isDenial(cause)) throw toReleaseError(cause, request, settings.locksToken !== null);
      throw new WindlassError('unavailable', `Nothing was released: ${cause.message}`, { cause });
    });
  if (!valid) throw toNotHeldError(request);
}

function toNotHeldError({ key, token }: ForceRelease): WindlassError {
  const detail = `Nothing was released: ${key} is not held with token ${token}. It was already released, or the key, scope or token is wrong.`;
  return new WindlassError('conflict', detail);
}

/** Fails fast, where a call to the lock manager would only time out after seconds. */
async function requireWorking(cluster: ClusterWatch, scope: ScopeName): Promise<void> {
  const { state, summary } = await cluster.read(scope);
  if (state === 'off') throw new WindlassError('conflict', summary);
  if (state !== 'working') {
    throw new WindlassError('unavailable', `${scope} locks are unavailable. ${summary}`);
  }
}

function isDenial(error: unknown): boolean {
  const codes = ['PERMISSION_DENIED', 'UNAUTHENTICATED'];
  return error instanceof GrpcError && codes.includes(error.codeName);
}

function toListError(cause: unknown): unknown {
  if (!(cause instanceof GrpcError)) return cause;
  if (isDenial(cause)) {
    const detail = `The lock manager does not let the API read locks. ${readingAdvice}`;
    return new WindlassError('forbidden', detail, { cause });
  }
  const detail = `The lock manager could not list its locks: ${cause.message}`;
  return new WindlassError('unavailable', detail, { cause });
}

function toReleaseError(cause: unknown, request: ForceRelease, hasToken: boolean): unknown {
  if (!(cause instanceof GrpcError)) return cause;
  const { codeName, message } = cause;
  if (isTransient(cause)) {
    const detail =
      'The lock manager did not respond. The lock may have been released. It is safe to retry.';
    return new WindlassError('deadline', detail, { cause });
  }
  if (codeName === 'NOT_FOUND') return toNotHeldError(request);
  const problem = hasToken ? 'the lock manager rejected LOCKS_TOKEN' : 'LOCKS_TOKEN is not set';
  const why = isDenial(cause)
    ? `${problem}. In the API's settings, set it to the lock manager's ADMIN_TOKEN.`
    : message;
  return new WindlassError('unavailable', `Nothing was released: ${why}`, { cause });
}
