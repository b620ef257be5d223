/** GET /cli.tgz: the command line of this version, for `npm install`. It needs no user. */
import { createReadStream, existsSync } from 'node:fs';
import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';

/** In a bundle, and in a checkout: see tools/check/src/bundle/pack-cli.ts. */
const places = ['.', '../../../../cli/dist'].map((dir) => join(import.meta.dirname, dir));

export function serveCli(server: FastifyInstance, folders = places): void {
  server.get('/cli.tgz', { schema: { hide: true } }, (_request, reply) => {
    const file = folders.map((folder) => join(folder, 'cli.tgz')).find(existsSync);
    // The URL stays the same after an upgrade, so neither npm nor a proxy may keep a copy.
    reply.header('cache-control', 'no-store');
    if (file) return reply.type('application/gzip').send(createReadStream(file));
    return reply.code(404).send("The command line isn't packed yet. Run `make run`.\n");
  });
}
