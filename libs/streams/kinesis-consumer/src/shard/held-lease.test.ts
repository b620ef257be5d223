import { seededRandom } from '@windlass/base';
import { type Lease, shardEnd, trimHorizon, unownedLease } from '@windlass/stream-model';
import { describe, expect, it } from 'vitest';
import type { LeaseTable } from '../ports/index.ts';
import { Link } from '../testing/link.ts';
import { TablesModel } from '../testing/tables.ts';
import { VirtualTime } from '../testing/virtual-time.ts';
import { HeldLease, noStats } from './held-lease.ts';

const key = 'shardId-000000000000';
const at = (number: number) => ({ sequenceNumber: String(number), subSequenceNumber: 0 });

describe('a held lease', () => {
  it('is not written after SHARD_END, even if other writes are waiting', async () => {
    const { held, passed, row } = await holding();
    const finished = held.finish({ childShardIds: [], leases: [] });
    const late = held.checkpoint(at(7), noStats);
    expect(await passed(finished)).toBe('written');
    expect(await passed(late)).toBe('lost');
    expect(row().checkpoint).toEqual(shardEnd);
  });

  it('is given to the owner that a leader has chosen, without useless writes', async () => {
    const { held, passed, row, tables } = await holding();
    tables.leases.set(key, { ...row(), owner: 'leader-s-choice', checkpointOwner: 'me' });
    expect(await passed(held.renew(noStats))).toBe('handover');
    expect(await passed(held.giveTo('mine', at(7)))).toBe('handover');
    expect(await passed(held.completeHandover(at(7)))).toBe('written');
    expect(row()).toMatchObject({ owner: 'leader-s-choice', checkpoint: at(7) });
    expect(tables.leaseWrites.get(key)).toBeLessThan(8);
  });

  it('is handed over if a leader requests it right after a timed-out renewal', async () => {
    const { held, passed } = await holding((tables) => ({
      renew: () => {
        const requested = { owner: 'leader-s-choice', checkpointOwner: 'me' };
        const current = { ...unowned, ...requested, counter: unowned.counter + 1 };
        tables.leases.set(key, current);
        return Promise.resolve({ kind: 'conflict', current, mayHaveHappened: true });
      },
    }));
    expect(await passed(held.renew(noStats))).toBe('handover');
    expect(held.signal.aborted).toBe(false);
  });

  it('stays lost if the response to a heartbeat arrives too late', async () => {
    const { held, time } = await holding();
    await time.pass(9_001);
    held.validFrom(time.nowMs - 10);
    expect(held.signal.aborted).toBe(true);
  });

  it('continues after a timed-out write', async () => {
    const { held, link, passed, row, time } = await holding();
    link.trouble.silenceRatio = 1;
    const written = held.checkpoint(at(7), noStats);
    await time.pass(100);
    link.heal();
    expect(await passed(written)).toBe('written');
    expect(row()).toMatchObject({ checkpoint: at(7), owner: 'me' });
  });

  it('is lost if the counter is one ahead because of another write', async () => {
    const { held, link, passed, row, tables, time } = await holding();
    link.trouble.isCut = true;
    const written = held.checkpoint(at(7), noStats);
    await time.pass(100);
    // Another process with this name has taken the lease and made more progress.
    tables.leases.set(key, { ...row(), counter: row().counter + 1, checkpoint: at(9) });
    link.heal();
    expect(await passed(written)).toBe('lost');
    expect(row().checkpoint).toEqual(at(9));
  });

  it('is lost if another worker held it during a pause, even if it was given back', async () => {
    const { held, link, passed, process, row, tables, time } = await holding();
    link.trouble.isCut = true;
    const written = held.checkpoint(at(7), noStats);
    await time.pass(1_400);
    tables.leases.set(key, { ...row(), counter: row().counter + 1, checkpoint: at(7) });
    // The response to the second attempt is in flight when the pause starts.
    link.heal();
    link.trouble.latencyMsMax = 2_000;
    await time.pass(300);
    process.pause();
    await time.pass(20_000);
    process.resume();
    expect(await passed(written)).toBe('lost');
  });
});

async function holding(changes: (tables: TablesModel) => Partial<LeaseTable> = () => ({})) {
  const time = new VirtualTime();
  const process = time.process();
  const random = seededRandom('held');
  const link = new Link({ world: time, process, random, latencyMsMax: 5 });
  const tables = new TablesModel();
  const table = { ...tables.leaseTable(link, 'me'), ...changes(tables) };
  tables.leases.set(key, { ...unowned, owner: 'me' });
  const held = new HeldLease(
    { worker: 'me', time: process.time, random, table, validMs: 9_000 },
    { ...unowned, owner: 'me' },
    0,
  );
  await time.pass(1);
  return {
    held,
    link,
    process,
    tables,
    time,
    row: (): Lease => tables.leases.get(key) ?? unowned,
    passed: async <Value>(work: Promise<Value>): Promise<Value> => {
      await time.pass(5_000);
      return work;
    },
  };
}

const unowned: Lease = {
  ...unownedLease({
    leaseKey: key,
    checkpoint: trimHorizon,
    parentShardIds: [],
    startingHashKey: '0',
    endingHashKey: '9',
  }),
  counter: 3,
};
