/** A subject prefix for each test, on the run's shared NATS server. */
import { randomBytes } from 'node:crypto';
import { requestFromBroker } from './broker-client.ts';

export type TestNats = {
  readonly url: string;
  /**
   * Prefix for subjects. In capitals, it is also the prefix for streams, so that tests don't see
   * each other's streams.
   */
  readonly prefix: string;
  /** Deletes the streams and buckets whose names contain the prefix. */
  readonly drop: () => Promise<void>;
};

export async function testNats(): Promise<TestNats> {
  const { url } = await requestFromBroker('nats');
  const prefix = `test${randomBytes(6).toString('hex')}`;
  return { url, prefix, drop: () => drop(url, prefix) };
}

/** The client's default is 5 s, which is too short if another test loads the server. */
const requestDeadlineMs = 30_000;

async function drop(url: string, prefix: string): Promise<void> {
  const { connect } = await import('nats');
  const connection = await connect({ servers: url, name: 'testkit', maxReconnectAttempts: 0 });
  try {
    const manager = await connection.jetstreamManager({ timeout: requestDeadlineMs });
    const names: string[] = [];
    for await (const name of manager.streams.names()) {
      if (name.toLowerCase().includes(prefix)) names.push(name);
    }
    for (const name of names) await manager.streams.delete(name);
  } finally {
    await connection.close();
  }
}
