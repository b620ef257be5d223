import { AckPolicy, type ConsumerConfig, DeliverPolicy, ReplayPolicy } from 'nats';
import { describe, expect, it } from 'vitest';
import { computeAckFloor } from './ack-floor.ts';

type Reader = Parameters<typeof computeAckFloor>[1][number];

const plainConfig: ConsumerConfig = {
  ack_policy: AckPolicy.Explicit,
  deliver_policy: DeliverPolicy.All,
  replay_policy: ReplayPolicy.Instant,
};

/** A consumer that has received messages up to 50, and acknowledged up to 40. */
function reader(config: Partial<ConsumerConfig>, changes: Partial<Reader> = {}): Reader {
  return {
    config: { ...plainConfig, durable_name: 'reader', ...config },
    delivered: upTo(50),
    ack_floor: upTo(40),
    num_ack_pending: 10,
    num_pending: 50,
    ...changes,
  };
}

function upTo(stream_seq: number) {
  return { consumer_seq: stream_seq, stream_seq, last_active: 0 };
}

const subject = 'windlass.records.orders.shard-1';

describe('the position that all consumers have acknowledged', () => {
  it('is the position of the slowest one', () => {
    const quick = reader({}, { ack_floor: upTo(45) });
    expect(computeAckFloor(subject, [quick, reader({})], 100)).toBe(40);
  });

  it('is the end of the stream for a consumer with nothing pending', () => {
    const done = reader({ filter_subject: subject }, { num_ack_pending: 0, num_pending: 0 });
    expect(computeAckFloor(subject, [done], 100)).toBe(100);
  });

  it('is null if no durable consumer reads the subject', () => {
    const ephemeral = reader({});
    delete ephemeral.config.durable_name;
    const others = reader({ filter_subject: 'windlass.records.orders.shard-2' });
    expect(computeAckFloor(subject, [], 100)).toBeNull();
    expect(computeAckFloor(subject, [ephemeral, others], 100)).toBeNull();
  });

  it.each([
    ['windlass.records.*.shard-1', true],
    ['windlass.records.>', true],
    ['windlass.records.orders.shard-1.>', false],
    ['windlass.records.*', false],
  ])('respects filters: %s', (filter, isRead) => {
    const one = reader({ filter_subjects: ['another', filter] });
    expect(computeAckFloor(subject, [one], 100)).toBe(isRead ? 40 : null);
  });
});
