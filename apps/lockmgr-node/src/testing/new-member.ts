/**
 * A member without its loop. The test calls turn(), performs the writes, and delivers the output.
 */
import { join } from 'node:path';
import { parseSettings } from '@windlass/config';
import { LockScope } from '@windlass/lock-wire';
import type { Message } from '@windlass/raft';
import { createLog } from '@windlass/telemetry';
import { temporaryFolder } from '@windlass/testkit';
import { openWal } from '@windlass/wal';
import { onTestFinished } from 'vitest';
import { settings as definition } from '../config.ts';
import { openReplica, toReplicaSettings } from '../replica/open-replica.ts';
import { ReplicaRunner } from '../replica/replica-runner.ts';

export type NewMember = Awaited<ReturnType<typeof newMember>>;

const ids = { clusterId: 5, nodeId: 7 };
const self = { id: 1, name: 'lockmgr-0', address: '127.0.0.1:1' };

/** Stands in for the RaftGroup of a node that has no replica. */
export const groupWithoutReplica = {
  self,
  foundLeader: '',
  runner: null,
  requireRunner: (): never => {
    throw new Error('this test has no replica');
  },
};

/** A Raft message from leader 8 to member 7. */
export function fromLeader(fields: Pick<Message, 'kind'> & Partial<Message>): Message {
  const unused = { index: 0, logTerm: 0, commit: 0, hintIndex: 0, hintTerm: 0, readSequence: 0 };
  const flags = { reject: false, transfer: false, entries: [], snapshot: null };
  return { from: 8, to: 7, term: 1, ...unused, ...flags, ...fields };
}

/** The member has joined, but hasn't received anything yet. It is deleted after the test. */
export async function newMember() {
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const opened = await openWal(join(folder.path, 'log'), { segmentBytes: 64 * 1_024 });
  if (!opened.ok) throw opened.error;
  const { start, wal } = opened.value;
  onTestFinished(() => wal.close());
  await wal.setIdentity({ ...ids, name: self.name, attributes: {} });
  const settings = parseSettings(definition, {});
  if (!settings.ok) throw new Error('the defaults are valid');
  const own = toReplicaSettings(settings.value, ids, () => 1);
  const replica = await openReplica(own, wal, start);
  const log = createLog({ app: 'test', level: 'error', format: 'json' });
  const fail = (error: unknown) => {
    throw error;
  };
  const runner = new ReplicaRunner({ ...ids, replica, wal, startEntries: [], log, fail });
  // Stands in for its RaftGroup.
  const group = {
    self: { ...self, id: ids.nodeId },
    scope: LockScope.Regional,
    runner,
    foundLeader: '',
    isSuspended: false,
    requireRunner: () => runner,
  };
  return { group, replica, runner, wal };
}
