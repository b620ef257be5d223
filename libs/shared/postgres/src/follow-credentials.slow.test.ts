import { createMetrics } from '@windlass/telemetry';
import { eventually, ownServer, startPostgres } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { connectPostgres } from './connect.ts';
import { toPostgresOptions } from './connection-options.ts';
import { quietLog } from './testing/test-database.ts';

it('opens new connections with a rotated URL, and then closes the old ones', async () => {
  const server = await ownServer(startPostgres, {});
  const settings = {
    databaseUrl: server.current().url,
    databasePoolMax: 2,
    databaseTlsCaFile: null,
    databaseTlsCertFile: null,
    databaseTlsKeyFile: null,
  };
  const deps = { log: quietLog, metrics: createMetrics('test') };
  const { pool, close } = await connectPostgres({ ...toPostgresOptions(settings), ...deps });
  onTestFinished(() => close().then(server.drop));
  const old = await pool.connect();
  await old.query("CREATE ROLE rotated LOGIN PASSWORD 'new'");

  settings.databaseUrl = settings.databaseUrl.replace(/\/\/[^@]*/, '//rotated:new');
  await eventually(async () => {
    const client = await pool.connect();
    const { rows } = await client.query('SELECT current_user AS name');
    const isRotated = rows[0].name === 'rotated';
    client.release(!isRotated);
    return isRotated;
  });
  old.release();
  expect(pool.totalCount).toBe(1);
});
