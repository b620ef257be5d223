import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import fastify from 'fastify';
import { expect, it } from 'vitest';
import { serveCli } from './route.ts';

it('serves the package once it exists, and lets nobody cache it', async ({ onTestFinished }) => {
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const server = fastify();
  serveCli(server, [folder.path]);
  expect((await server.inject('/cli.tgz')).statusCode).toBe(404);
  writeFileSync(join(folder.path, 'cli.tgz'), 'packed');
  const { body, headers } = await server.inject('/cli.tgz');
  expect([body, headers['cache-control']]).toEqual(['packed', 'no-store']);
});
