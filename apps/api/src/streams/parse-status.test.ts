import { encodeMessage } from '@windlass/nats';
import { WorkerPhase, WorkerStatusSchema } from '@windlass/proto/stream/v1/status';
import { expect, it } from 'vitest';
import { parseStatus } from './parse-status.ts';

const sender = { application: 'app', stream: 'orders', worker: 'a', incarnation: '1' };
const encode = (fields: object) =>
  encodeMessage(WorkerStatusSchema, { ...sender, phase: WorkerPhase.RUNNING, ...fields });
const type = WorkerStatusSchema.typeName;

it('removes control characters from texts', () => {
  expect(parseStatus(encode({ error: 'access\u001bdenied' }))).toMatchObject({
    value: { phase: 'running', error: 'access denied' },
  });
});

it.each([
  { type, payload: Uint8Array.of(255) },
  { type, payload: new Uint8Array(1_048_577) },
  encode({ worker: '' }),
  encode({ worker: 'a\n' }),
  encode({ phase: WorkerPhase.UNSPECIFIED }),
  encode({ shards: [{ shardId: 'not a shard' }] }),
  encode({ moves: Array.from({ length: 21 }, () => ({ shardId: 'shardId-0' })) }),
])('rejects a message that is malformed or exceeds a limit (%#)', (message) => {
  expect(parseStatus(message).ok).toBe(false);
});
