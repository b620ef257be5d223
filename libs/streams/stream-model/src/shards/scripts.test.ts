/**
 * Splits, merges and chains of reshards, step by step. Shards and leases are named by their numbers.
 *
 *   stream shards=4                 open shards of equal width, and an empty table
 *   split 0 | merge 0 1 | reshard to=160
 *   trim 0 1                        the retention is over: removed from the list
 *   sync position=latest            creates the missing leases
 *   end 0                           the shard was read to its end
 *   drain                           ends every runnable lease of a closed shard, until none is left
 *   begin 5                         a record of the shard was read
 *   set 5 checkpoint=LATEST parents=(1,2)   a row that another program wrote
 *   forget 5                        a row is lost
 *   clean                           deletes the leases that are no longer needed
 *   leases | runnable | count
 */
import { required } from '@windlass/base';
import { type Directive, runScripts } from '@windlass/testkit';
import { shardEnd } from './checkpoint.ts';
import { listLeasesToDelete } from './finished-leases.ts';
import { filterRunnable } from './lineage.ts';
import { listLeasesToCreate, planLeasesAtShardEnd } from './missing-leases.ts';
import { checkpointAt, shardName, type TestStream, testStream } from './stream.test-support.ts';
import type { InitialPosition, NewLease, ShardLease } from './types.ts';

await runScripts(new URL('./testdata/', import.meta.url), interpreter);

function interpreter() {
  let stream: TestStream = testStream(1);
  let position: InitialPosition = { kind: 'trim-horizon' };
  const leases = new Map<string, ShardLease>();

  const input = () => ({
    shards: stream.list(),
    leases: [...leases.values()],
    initialPosition: position,
  });

  function create(planned: readonly NewLease[]): string {
    for (const lease of planned) leases.set(lease.leaseKey, { ...lease, childShardIds: [] });
    return listed(planned.map((lease) => described(lease)));
  }

  function end(leaseKey: string): string {
    const lease = required(leases.get(leaseKey), leaseKey);
    const plan = planLeasesAtShardEnd({ ...input(), lease });
    if (!plan.ok) return `${plan.error.kind}: ${plan.error.message}`;
    const { childShardIds, leases: planned } = plan.value;
    leases.set(leaseKey, { ...lease, checkpoint: shardEnd, childShardIds });
    return create(planned);
  }

  function drain(): string {
    let ended = 0;
    const isDue = ({ leaseKey }: ShardLease) => stream.isClosed(leaseKey);
    for (let due = filterRunnable([...leases.values()]).find(isDue); due !== undefined;) {
      end(due.leaseKey);
      ended += 1;
      due = filterRunnable([...leases.values()]).find(isDue);
    }
    return `${ended} ended`;
  }

  function set({ positional, named }: Directive): string {
    const leaseKey = toShardId(positional[0]);
    const shard = stream.list().find(({ shardId }) => shardId === leaseKey);
    const lease: ShardLease = {
      leaseKey,
      checkpoint: { sequenceNumber: named.get('checkpoint')?.[0] ?? '1', subSequenceNumber: 0 },
      parentShardIds: (named.get('parents') ?? []).map(toShardId),
      childShardIds: (named.get('children') ?? []).map(toShardId),
      startingHashKey: shard?.startingHashKey ?? null,
      endingHashKey: shard?.endingHashKey ?? null,
    };
    leases.set(leaseKey, lease);
    return described(lease);
  }

  return (directive: Directive): string => {
    const { name, positional, named } = directive;
    const names = positional.map(toShardId);
    const [first = '', second = ''] = names;
    switch (name) {
      case 'stream':
        leases.clear();
        stream = testStream(Number(named.get('shards')?.[0]));
        return '';
      case 'split':
        return stream.split(first).map(toShardNumber).join(' ');
      case 'merge':
        return toShardNumber(stream.merge(first, second));
      case 'reshard':
        stream.reshard(Number(named.get('to')?.[0]));
        return `${stream.open().length} open of ${stream.list().length}`;
      case 'trim':
        for (const shardId of names) stream.trim(shardId);
        return '';
      case 'sync': {
        position = toInitialPosition(named.get('position')?.[0] ?? 'trim-horizon');
        const plan = listLeasesToCreate(input());
        return plan.ok ? create(plan.value) : plan.error.message;
      }
      case 'end':
        return end(first);
      case 'drain':
        return drain();
      case 'begin': {
        const lease = required(leases.get(first), first);
        leases.set(first, { ...lease, checkpoint: checkpointAt(99) });
        return '';
      }
      case 'set':
        return set(directive);
      case 'forget':
        leases.delete(first);
        return '';
      case 'clean': {
        const deletions = listLeasesToDelete([...leases.values()], stream.list());
        for (const { leaseKey } of deletions) leases.delete(leaseKey);
        return listed(deletions.map((each) => `${toShardNumber(each.leaseKey)} ${each.reason}`));
      }
      case 'leases':
        return [...leases.values()].map((lease) => described(lease)).join('\n');
      case 'runnable':
        return filterRunnable([...leases.values()])
          .map(({ leaseKey }) => toShardNumber(leaseKey))
          .join(' ');
      case 'count':
        return `${leases.size} leases, ${filterRunnable([...leases.values()]).length} runnable`;
      default:
        throw new Error(`${directive.location}: no such directive`);
    }
  };
}

function listed(lines: readonly string[]): string {
  if (lines.length === 0) return 'nothing';
  const [first, last] = [lines[0], lines.at(-1)];
  return lines.length > 12 ? `${lines.length}, from ${first} to ${last}` : lines.join('\n');
}

function described({ leaseKey, checkpoint, parentShardIds }: NewLease | ShardLease): string {
  const parents =
    parentShardIds.length === 0 ? '' : ` after ${parentShardIds.map(toShardNumber).join(' ')}`;
  return `${toShardNumber(leaseKey)} ${checkpoint.sequenceNumber}${parents}`;
}

function toInitialPosition(kind: string): InitialPosition {
  switch (kind) {
    case 'trim-horizon':
    case 'latest':
      return { kind };
    case 'at-timestamp':
      return { kind, timestampMs: 0 };
    default:
      throw new Error(`no position ${kind}`);
  }
}

function toShardId(number: string | undefined): string {
  return shardName(Number(number));
}

function toShardNumber(shardId: string): string {
  return String(Number(shardId.slice(-12)));
}
