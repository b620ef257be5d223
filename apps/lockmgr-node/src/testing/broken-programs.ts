/**
 * Lock managers with one deliberate bug each, which the fault tests must find. Each one is a bundle
 * of the app with a small change in its source. See check-breaks.ts.
 */
import { fileURLToPath } from 'node:url';
import { bundleChanged, lockBugs, type SourceChange } from '@windlass/testkit/bugs';

export type BrokenProgram = { readonly name: string; readonly changes: readonly SourceChange[] };

const machine = 'libs/locks/lock-machine/src';
const replica = 'libs/locks/lock-replica/src';
const raft = 'libs/locks/raft/src';

export const brokenPrograms: readonly BrokenProgram[] = [
  {
    name: 'acknowledges what only the leader has',
    changes: [
      {
        file: `${raft}/replication.ts`,
        from: 'Math.min(reached, node.log.lastIndex)',
        to: 'node.log.lastIndex',
      },
    ],
  },
  {
    name: 'confirms reads and renewals without a quorum',
    changes: [
      {
        file: `${raft}/reads.ts`,
        from: 'quorumValue(node.configuration, node.getReadSequence)',
        to: 'node.reads.sequence',
      },
    ],
  },
  {
    name: 'serves stale reads from a follower',
    changes: [
      {
        file: `${replica}/lock-replica.ts`,
        from: "else if (!this.#enqueue({ kind: 'call', call, request })) this.#rejectCall(call);",
        to: `else if (request.kind === 'get') {
          const index = this.#machine.appliedIndex;
          this.#outbox.respond(call, { kind: 'lock', lock: this.#machine.get(request.key), index });
        } else if (request.kind === 'validate') {
          const validity = this.#machine.validate(request.key, request.token);
          this.#outbox.respond(call, { kind: 'validity', ...validity });
        } else if (!this.#enqueue({ kind: 'call', call, request })) this.#rejectCall(call);`,
      },
    ],
  },
  {
    name: 'treats tokens of expired sessions as valid',
    changes: [
      {
        file: `${machine}/session-end.ts`,
        from: 'output.addEvent(LockEventKind.Expired, hold, noMetadata);',
        to: `output.addEvent(LockEventKind.Expired, hold, noMetadata);
    (globalThis.expiredTokens ??= new Set()).add(hold.token);`,
      },
      {
        file: `${machine}/lock-machine.ts`,
        from: 'return { valid: hold !== null,',
        to: 'return { valid: hold !== null || globalThis.expiredTokens?.has(token) === true,',
      },
    ],
  },
  {
    name: 'reuses the previous token for a waiter',
    changes: [
      {
        file: `${machine}/granting.ts`,
        from: 'state.removeWaiter(head);',
        to: 'state.removeWaiter(head); state.lastToken -= state.features.tokenStep;',
      },
    ],
  },
  { name: 'routes results by sequence', changes: lockBugs.routeBySequence },
  { name: 'applies an old acquire again', changes: lockBugs.applyOldAcquire },
  {
    name: 'ends sessions after half of their TTL',
    changes: [
      {
        file: `${replica}/session-clock.ts`,
        from: 'if (getRemainingMs(session, nowMs) <= 0)',
        to: 'if (getRemainingMs(session, nowMs) <= session.ttlMs / 2)',
      },
    ],
  },
];

/** Writes the bundle. Throws if a change no longer matches the source. */
export function buildBroken({ changes }: BrokenProgram, outfile: string): Promise<void> {
  return bundleChanged(fileURLToPath(new URL('../main.ts', import.meta.url)), outfile, changes);
}
