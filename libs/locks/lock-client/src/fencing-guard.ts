/**
 * Protects a resource from clients that were paused, and have lost their lock in the meantime. The
 * guard keeps the highest exclusive token that it has seen, and rejects older ones. A shared grant
 * proves that the last exclusive holder has lost the lock, so that holder's token is rejected from
 * then on.
 *
 * Use one guard for each lock that protects the resource. The tokens of semaphores have no order:
 * use validate() for them.
 */
import { option } from '@windlass/base';
import { checkArgument, rules } from './option-rules.ts';

/** The fields of a lock to send with each request to the resource. */
export type FencedGrant = {
  readonly token: number;
  /** The last exclusive token when the lock was granted. For an exclusive lock, its own token. */
  readonly lastExclusiveToken: number;
};

export type FencingGuard = {
  /**
   * Returns false if another client got the lock later. Call it in the same step as the change that
   * it protects.
   *
   * @throws LockError Invalid
   */
  readonly check: (grant: FencedGrant) => boolean;
  /**
   * Store this with the resource, so that it survives a restart. Lower tokens are rejected. After a
   * reader, it is one higher than the last exclusive token.
   */
  readonly highestExclusiveToken: number;
};

/** Any comparison with a missing token is false, so the guard would accept everything. */
const grantRule = option.implementing<FencedGrant>({
  token: rules.token,
  lastExclusiveToken: rules.token,
});

/**
 * @param highestExclusiveToken the value that was stored with the resource, or 0
 * @throws LockError Invalid
 */
export function createFencingGuard(highestExclusiveToken = 0): FencingGuard {
  checkArgument(rules.token, highestExclusiveToken, 'highestExclusiveToken');
  let highest = highestExclusiveToken;
  return {
    check: (grant) => {
      checkArgument(grantRule, grant, 'grant');
      const { token, lastExclusiveToken } = grant;
      if (token < highest) return false;
      const isExclusive = token === lastExclusiveToken;
      highest = Math.max(highest, isExclusive ? token : lastExclusiveToken + 1);
      return true;
    },
    get highestExclusiveToken() {
      return highest;
    },
  };
}
