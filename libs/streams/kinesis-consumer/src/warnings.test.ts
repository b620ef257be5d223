import { expect, it, onTestFinished, vi } from 'vitest';
import { FleetModel, type FleetOptions } from './testing/fleet.ts';
import { readFaults } from './testing/read-faults.ts';
import { createWarningObserver } from './warnings.ts';

it('warns about a worker that may not read', async () => {
  const { links, listWarnings } = startUnobserved();
  links.stream.trouble.readFault = readFaults.permission;
  expect(await listWarnings()).toEqual([
    'Kinesis consumer billing: this worker cannot read records (AccessDeniedException)',
  ]);
});

it('warns once about a stream that does not exist', async () => {
  const { fleet, listWarnings } = startUnobserved();
  fleet.stream.isMissing = true;
  expect(await listWarnings()).toEqual([expect.stringContaining('(shards): missing')]);
});

it('warns once about a processor that fails in all shards', async () => {
  const bend = () => ({ process: () => Promise.reject(new Error('poison')) });
  const { listWarnings } = startUnobserved({ bend });
  expect(await listWarnings()).toEqual([expect.stringContaining('keeps failing: poison')]);
});

it('warns about expired records', async () => {
  const { listWarnings, observe } = startUnobserved();
  observe({ kind: 'records-lost', shardId: 'shard-0', reason: 'expired' });
  expect(await listWarnings()).toEqual([expect.stringContaining('shard-0 may be lost')]);
});

it('is silent about a brief outage, and about an exceeded maximum if all shards are read', async () => {
  const settings = { maxLeases: 1, policy: 'coverage' } as const;
  const { fleet, links, listWarnings } = startUnobserved({ settings });
  await fleet.time.pass(5_000);
  links.stream.trouble.isCut = true;
  fleet.time.after(5_000, () => links.stream.heal());
  expect(await listWarnings()).toEqual([]);
});

function startUnobserved(options: Partial<FleetOptions> = {}) {
  const emitted = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => emitted.mockRestore());
  const fleet: FleetModel = new FleetModel(3, 1, {
    ...options,
    observe: (_worker, event) => observe(event),
  });
  const observe = createWarningObserver('billing', { monotonicMs: () => fleet.time.nowMs });
  for (const shard of fleet.stream.open) fleet.stream.put(BigInt(shard.startingHashKey), 'a');
  const listWarnings = async () => {
    await fleet.time.pass(40_000);
    return emitted.mock.calls.map(([message]) => message);
  };
  return { fleet, links: fleet.start('worker-0').links, listWarnings, observe };
}
