/**
 * Lock managers with one deliberate bug each, which the fault tests must find. Each one is a bundle
 * of the app with a small change in its source. See check-breaks.ts.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { assert } from '@windlass/base';
import { bundleProgram } from '@windlass/testkit';
import type { Plugin } from 'esbuild';

type Change = {
  /** Path from the root of the repository. */
  readonly file: string;
  /** Must be in the file exactly once. */
  readonly from: string;
  readonly to: string;
};

export type BrokenProgram = { readonly name: string; readonly changes: readonly Change[] };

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
        from: 'quorumValue(node.configuration, node.getReadSequence, node.majority)',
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
  {
    name: 'routes results by sequence',
    changes: [
      { file: `${replica}/operations.ts`, from: 'this.#deps.bugs.routeBySequence', to: 'true' },
    ],
  },
  {
    name: 'applies an old acquire again',
    changes: [{ file: `${machine}/operations.ts`, from: 'state.bugs.applyOldAcquire', to: 'true' }],
  },
  {
    name: 'ends sessions after half of their TTL',
    changes: [
      {
        file: `${replica}/session-clock.ts`,
        from: 'if (remainingMs <= 0)',
        to: 'if (remainingMs <= session.ttlMs / 2)',
      },
    ],
  },
];

const root = fileURLToPath(new URL('../../../../', import.meta.url));

/** Writes the bundle. Throws if a change no longer matches the source. */
export async function buildBroken({ changes }: BrokenProgram, outfile: string): Promise<void> {
  const missing = new Set(changes);
  await bundleProgram(`${root}apps/lockmgr-node/src/main.ts`, outfile, [
    changing(changes, (change) => missing.delete(change)),
  ]);
  assert(missing.size === 0, 'every change was made');
}

function changing(changes: readonly Change[], made: (change: Change) => void): Plugin {
  return {
    name: 'changing',
    setup(on) {
      on.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const own = changes.filter(({ file }) => path === root + file);
        if (own.length === 0) return null;
        let contents = readFileSync(path, 'utf8');
        for (const change of own) {
          const parts = contents.split(change.from);
          assert(parts.length === 2, `once in ${change.file}: ${change.from}`);
          contents = parts.join(change.to);
          made(change);
        }
        return { contents, loader: 'ts' };
      });
    },
  };
}
