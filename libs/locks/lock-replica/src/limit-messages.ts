/** Explains to clients which limit is reached. The lock machine only names it. */

const shares = '(CLIENT_AUTH_SHARES)';

const texts: ReadonlyMap<string, string> = new Map([
  ['holdsPerSessionMax', 'this session has too many locks and waits (LOCK_HOLDS_PER_SESSION_MAX)'],
  ['locksMax', 'the cluster has no room for more locks and waits (LOCK_LOCKS_MAX)'],
  ['sessionsMax', 'the cluster has no room for more sessions (LOCK_SESSIONS_MAX)'],
  ['tenantLocksMax', `this tenant has used up its share of LOCK_LOCKS_MAX ${shares}`],
  ['tenantSessionsMax', `this tenant has used up its share of LOCK_SESSIONS_MAX ${shares}`],
  [
    'tenantWaitersPerLockMax',
    `this tenant has used up its share of LOCK_WAITERS_PER_LOCK_MAX ${shares}`,
  ],
  ['waitersPerLockMax', 'too many requests wait for this lock (LOCK_WAITERS_PER_LOCK_MAX)'],
]);

/** @returns the message with an explanation, if it is the name of a limit */
export function explainLimit(message: string): string {
  const text = texts.get(message);
  return text === undefined ? message : `${message}: ${text}`;
}
