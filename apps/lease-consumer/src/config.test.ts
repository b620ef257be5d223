/** The settings of the process: required ones, invalid ones, and defaults. */
import { parseSettings } from '@windlass/config';
import { describe, expect, it } from 'vitest';
import {
  computeDrainMs,
  computeHandoverMs,
  type LeaseConsumerSettings,
  settings,
} from './config.ts';
import { recordStream } from './output/record-stream.ts';

const streamArn = 'arn:aws:kinesis:eu-west-1:123456789012:stream/orders.eu';
const needed = { STREAM_NAME: 'orders.eu', APPLICATION_NAME: 'orders-to-nats' };

const consumerArn = 'arn:aws:kinesis:eu-west-1:123456789012:stream/orders/consumer/app:1795284147';

function load(env: Readonly<Record<string, string>>): LeaseConsumerSettings {
  const parsed = parseSettings(settings, env);
  if (!parsed.ok) throw new Error(parsed.error.map(({ env: name }) => name).join());
  return parsed.value;
}

describe('settings', () => {
  it('require the names, and have defaults for everything else', () => {
    expect(load(needed)).toMatchObject({
      streamName: 'orders.eu',
      statefulSetName: 'kds-consumer',
      statefulSetNamespace: null,
      workerCount: 1,
      enableDynamicMaxLeases: true,
      maxLeasesPerWorker: 80,
      leasePolicy: 'strict',
      failoverMs: 10_000,
    });
  });

  it.each([
    [{ SURVEY_MS: '4s' }],
    [{ INITIAL_POSITION: 'at-timestamp' }],
    [{ INITIAL_POSITION: 'at-timestamp', INITIAL_TIMESTAMP: 'yesterday' }],
    [{ INITIAL_POSITION: 'at-timestamp', INITIAL_TIMESTAMP: '05/12/2026' }],
    [{ INITIAL_POSITION: 'at-timestamp', INITIAL_TIMESTAMP: '2026-11-21T12:00:00' }],
    [{ INITIAL_POSITION: 'at-timestamp', INITIAL_TIMESTAMP: '2026-13-21T12:00:00Z' }],
    [{ STREAM_NAME: 'two words' }],
    [{ STREAM_NAME: `${streamArn}/consumer` }],
    [{ STREAM_ROLE_ARN: 'reader' }],
    [{ STREAM_ROLE_EXTERNAL_ID: 'billing' }],
    [{ APPLICATION_NAME: 'a' }],
    [{ APPLICATION_NAME: 'a'.repeat(247) }],
    // The stream is named `WINDLASS_RECORDS_`, both names and separators. NATS allows 255
    // characters.
    [{ APPLICATION_NAME: 'a'.repeat(229) }],
    [{ OUTPUT_BYTES_MAX: '1048576' }],
    [{ OUTPUT_MAX_AGE_MS: '20m' }],
    [{ MAX_LEASES_PER_WORKER: '0' }],
    [{ RETRIEVAL_MODE: 'fanout', CONSUMER_ARN: 'orders' }],
    [{ STREAM_NAME: streamArn, INITIAL_SHARD_COUNT: '30' }],
    [{ RETRIEVAL_MODE: 'fanout', APPLICATION_NAME: 'a'.repeat(129) }],
    [{ INITIAL_TIMESTAMP: '2026-11-21T12:00:00Z' }],
    [{ MAX_LEASES_PER_WORKER: '5' }],
    [{ CHECKPOINT_MS: '5s' }],
    [{ CONSUMER_ARN: consumerArn }],
    [{ RETRIEVAL_MODE: 'fanout', READS_PER_SECOND_MAX: '2' }],
    [{ RETRIEVAL_MODE: 'fanout', IDLE_READ_MS: '3s' }],
    [{ STATEFULSET_NAME: 'orders' }],
    [{ NATS_CREDENTIALS_FILE: 'user.creds', NATS_TOKEN: 'token' }],
    [{ NATS_TLS_KEY_FILE: 'tls.key' }],
    [{ CHECKPOINT_MS: '5s', LEASE_RENEWAL: 'invalid' }],
  ])('reject %j', (env) => {
    const parsed = parseSettings(settings, { ...needed, ...env });
    const named = parsed.ok ? [] : parsed.error.map((problem) => problem.env);
    // The last setting of each case is the missing or invalid one.
    const last = Object.keys(env).at(-1)?.replace('INITIAL_POSITION', 'INITIAL_TIMESTAMP');
    expect(named).toEqual([last]);
  });

  it.each([
    [{ SURVEY_MS: '3s' }],
    [{ CHECKPOINT_MS: '30s' }],
    [{ STREAM_NAME: streamArn }],
    [{ RETRIEVAL_MODE: 'fanout', APPLICATION_NAME: 'a'.repeat(128) }],
    [{ RETRIEVAL_MODE: 'fanout', APPLICATION_NAME: 'a'.repeat(129), CONSUMER_ARN: consumerArn }],
    [{ APPLICATION_NAME: 'a'.repeat(228) }],
    [{ INITIAL_POSITION: 'at-timestamp', INITIAL_TIMESTAMP: '2026-11-21T12:00:00Z' }],
    [{ INITIAL_POSITION: 'at-timestamp', INITIAL_TIMESTAMP: '2026-11-21T12:00:00.5+01:00' }],
  ])('accept %j', (env) => {
    expect(() => load({ ...needed, ...env })).not.toThrow();
  });
});

describe('a handover', () => {
  it.each([
    [{}, 1_500],
    [{ FAILOVER_MS: '3s' }, 1_500],
    [{ FAILOVER_MS: '5m' }, 5_000],
    [{ FAILOVER_MS: '1m', SHUTDOWN_GRACE_MS: '2m' }, 9_000],
  ])(
    'has a timeout that grows with the failover time, but fits into the grace period: %j',
    (env, ms) => {
      expect(computeHandoverMs(load({ ...needed, ...env }))).toBe(ms);
    },
  );
});

describe('storing the last records at shutdown', () => {
  it.each([
    [{}, 5_000],
    [{ FAILOVER_MS: '3s' }, 3_000],
    [{ FAILOVER_MS: '5m' }, 5_000],
    [{ SHUTDOWN_GRACE_MS: '4s' }, 1_500],
  ])('may last as long as the lease, within the grace period: %j', (env, ms) => {
    expect(computeDrainMs(load({ ...needed, ...env }))).toBe(ms);
  });
});

describe('the JetStream output stream', () => {
  it('is named after the Kinesis stream, even if that is set by its ARN', () => {
    const byArn = recordStream(load({ ...needed, STREAM_NAME: streamArn }));
    expect(byArn).toEqual(recordStream(load(needed)));
  });

  it('rejects records when it is full, and stores batches atomically', () => {
    expect(recordStream(load(needed))).toMatchObject({
      name: 'WINDLASS_RECORDS_orders-to-nats+orders=eu',
      subjects: ['windlass.streams.records.orders-to-nats.orders=eu.*'],
      discard: 'new',
      retention: 'limits',
      atomicBatches: true,
      maxBytes: 1_073_741_824,
    });
  });
});
