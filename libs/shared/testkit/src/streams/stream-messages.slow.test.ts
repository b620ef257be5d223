import { connect, type NatsConnection } from 'nats';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type OwnServer, ownServer } from '../run/own-server.ts';
import { startNats } from '../servers/nats.ts';
import type { RunningNats } from '../servers/types.ts';
import { type StreamMessagesOptions, streamMessages } from './stream-messages.ts';

let own: OwnServer<RunningNats>;
let connection: NatsConnection;

beforeAll(async () => {
  own = await ownServer(startNats, {});
  connection = await connect({ servers: own.current().url });
  const manager = await connection.jetstreamManager();
  await manager.streams.add({ name: 'S', subjects: ['s'] });
  for (let each = 1; each <= 2_500; each += 1) connection.publish('s', String(each));
  await connection.flush();
});

afterAll(async () => {
  await connection.close();
  await own.drop();
});

async function read(count: number, options?: StreamMessagesOptions): Promise<string[]> {
  const texts: string[] = [];
  for await (const message of streamMessages(connection, 'S', options)) {
    texts.push(message.string());
    if (texts.length >= count) break;
  }
  return texts;
}

describe('streamMessages', () => {
  it('reads every message once, in order', async () => {
    expect(await read(2_500)).toEqual(Array.from({ length: 2_500 }, (_, at) => String(at + 1)));
  });

  it('starts at the given message', async () => {
    expect(await read(2, { fromSequence: 2_400 })).toEqual(['2400', '2401']);
  });

  it('stops when its signal aborts, even if that was before the start', async () => {
    expect(await read(Number.POSITIVE_INFINITY, { signal: AbortSignal.abort() })).toEqual([]);
    const stop = new AbortController();
    let last = '';
    for await (const message of streamMessages(connection, 'S', { signal: stop.signal })) {
      last = message.string();
      if (last === '2500') stop.abort();
    }
    expect(last).toBe('2500');
  });
});
