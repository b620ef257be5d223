import { setTimeout } from 'node:timers/promises';
import { connect } from 'nats';
import { Client } from 'pg';
import { describe, expect, it } from 'vitest';
import { eventually } from '../eventually.ts';
import { startNats } from '../servers/nats.ts';
import { startPostgres } from '../servers/postgres.ts';
import { ownServer } from './own-server.ts';
import { queryOnce } from './query.ts';

describe('ownServer', () => {
  it("keeps PostgreSQL's data after a crash and a restart on the same port", async () => {
    const own = await ownServer(startPostgres, { durable: true });
    const { url, port, process: server } = own.current();
    await queryOnce(url, 'CREATE TABLE kept (id int)');
    await queryOnce(url, 'INSERT INTO kept VALUES (7)');
    expect(await server.kill()).toEqual({ code: null, signal: 'SIGKILL' });
    await expect(queryOnce(url, 'SELECT 1')).rejects.toThrow(/ECONNREFUSED/);
    const again = await own.restart();
    expect(again).toMatchObject({ url, port });
    expect(await queryOnce(url, 'SELECT id FROM kept')).toEqual([{ id: 7 }]);
    await own.drop();
  });

  it('pauses all processes of PostgreSQL, including those of open sessions', async () => {
    const own = await ownServer(startPostgres, {});
    const { url, process: server } = own.current();
    const client = new Client({ connectionString: url });
    await client.connect();
    await server.pause();
    const pending = client.query('SELECT 1 AS one');
    const first = await Promise.race([pending, setTimeout(500, 'no response')]);
    expect(first).toBe('no response');
    await server.resume();
    expect((await pending).rows).toEqual([{ one: 1 }]);
    await client.end();
    await own.drop();
  });

  it('keeps acknowledged NATS messages after a crash', async () => {
    const own = await ownServer(startNats, {});
    const connection = await connect({
      servers: own.current().url,
      waitOnFirstConnect: true,
      // By default, the client gives up after 20 s, and a server may take longer to start.
      maxReconnectAttempts: -1,
    });
    const manager = await connection.jetstreamManager();
    await manager.streams.add({ name: 'KEPT', subjects: ['kept'] });
    await connection.jetstream().publish('kept', 'one');
    await own.current().process.kill();
    await own.restart();
    await eventually(async () => {
      expect((await manager.streams.info('KEPT')).state.messages).toBe(1);
    });
    await connection.close();
    await own.drop();
  });
});
