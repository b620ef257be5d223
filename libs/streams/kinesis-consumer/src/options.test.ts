/** The options as JavaScript programs pass them. No server is needed to reject them. */
import { expect, it } from 'vitest';
import { fixedReplicas, openKinesisConsumer } from './open.ts';
import { applyDefaults } from './options.ts';
import { defaultSettings } from './settings.ts';
import { fencedProcessor } from './shard/fenced-processor.ts';
import { FleetModel } from './testing/fleet.ts';

const valid = {
  application: 'billing',
  streamName: 'orders',
  worker: 'worker-0',
  replicas: fixedReplicas(1),
  failed: () => undefined,
  processorOf: () => ({ process: () => Promise.resolve() }),
  signal: AbortSignal.abort(),
};

it.each<[string, object]>([
  ['application must be 3 to 246', { application: 'my app' }],
  ['application must have', { application: 'a'.repeat(129), retrieval: { mode: 'fanout' } }],
  ['streamName must be', { streamName: 'arn:orders' }],
  ['worker must be', { worker: undefined }],
  ['worker must be a name other than', { worker: 'coordinator' }],
  ['failed must be a function', { failed: undefined }],
  ['replicas must be an object such as fixedReplicas', { replicas: 2 }],
  ['policy is unknown', { policy: 'coverage' }],
  ['aws.tables.endpoint must be a URL', { aws: { tables: { endpoint: 'localhost:4566' } } }],
  ['aws.credentials must be', { aws: { credentials: { accessKeyId: undefined } } }],
  ["retrieval.mode must be 'polling' or 'fanout'", { retrieval: { mode: 'fan-out' } }],
  ['retrieval.idleReadMs is unknown', { retrieval: { mode: 'fanout', idleReadMs: 500 } }],
  ['settings.initialPosition must be an object', { settings: { initialPosition: 'latest' } }],
  [
    'settings.initialPosition.timestampMs',
    { settings: { initialPosition: { kind: 'at-timestamp' } } },
  ],
  ['settings.maxLeases must be', { settings: { maxLeases: '80' } }],
  ['settings.failoverMs must be', { settings: { failoverMs: Number.NaN } }],
  ['settings.drainMs must be', { settings: { drainMs: 2 ** 31 } }],
  ['settings.attemptsMax must be', { settings: { attemptsMax: 0 } }],
  ['settings.surveyMs must be at most a third', { settings: { surveyMs: 4_000 } }],
])('rejects invalid options: %s', async (problem, changes) => {
  await expect(openKinesisConsumer({ ...valid, ...changes })).rejects.toMatchObject({
    code: 'validation-failed',
    message: expect.stringContaining(`options.${problem}`),
  });
});

it('keeps the default of a setting that is undefined', () => {
  expect(applyDefaults({ policy: undefined } as never)).toEqual(defaultSettings);
});

it('checks the arguments of the other functions', () => {
  expect(() => fixedReplicas('2' as never)).toThrow('fixedReplicas must be an integer');
  expect(() => fencedProcessor({} as never, {} as never, {} as never)).toThrow('log.publish must');
});

it('reports a processorOf that is async', async () => {
  const bend = () => Promise.resolve(valid.processorOf()) as never;
  const fleet = new FleetModel(1, 1, { bend });
  const { events } = fleet.start('worker-0');
  await fleet.time.pass(3_000);
  expect(events.find(({ kind }) => kind === 'processing-failed')).toMatchObject({
    error: { message: 'processorOf() must be an object, but is a promise.' },
  });
});

it('lowers the default of surveyMs to fit a short failover time', () => {
  expect(applyDefaults({ failoverMs: 2_000 }).surveyMs).toBe(666);
});
