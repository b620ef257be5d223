/** A node whose name has a new address after its pod was replaced. */
import { movingName, startLockmgr } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { createLockClient } from './client.ts';

it('reconnects to a replaced pod within seconds, with the same session', async () => {
  let host = '127.0.0.1';
  const name = movingName('lockmgr-0.test', host);
  onTestFinished(name.forget);
  const cluster = await startLockmgr({ nodes: 1, nodeEnv: () => ({ GRPC_HOST: host }) });
  onTestFinished(cluster.stop);
  const [node] = cluster.nodes;
  const port = node?.address.split(':')[1] ?? '';
  const client = createLockClient({ addresses: [`lockmgr-0.test:${port}`], ttlMs: 60_000 });
  onTestFinished(client.close);
  const held = await client.acquire('k');

  await node?.stop();
  host = '127.0.0.2';
  name.moveTo(host);
  await node?.start();
  // By default, grpc-js only resolves the name again after 30 s.
  expect(await client.validate('k', held.token)).toBe(true);
  expect(await held.release()).toEqual({ lost: false });
}, 240_000);
