/** The peer of `accept` and `lists`, as a separate process: Fastify routes with one statement. */
import { randomUUID } from 'node:crypto';
import { fastify } from 'fastify';
import { Pool } from 'pg';

const [databaseUrl = '', port = '0', poolMax = '10'] = process.argv.slice(2);
const pool = new Pool({ connectionString: databaseUrl, max: Number(poolMax) });
await pool.query(
  'CREATE TABLE IF NOT EXISTS bench_bare (id uuid PRIMARY KEY, user_id text, body jsonb)',
);
const server = fastify({ logger: false });
server.post('/api/v1/deployments/requests/create', async (request, reply) => {
  const id = randomUUID();
  await pool.query({
    name: 'bare',
    text: 'INSERT INTO bench_bare (id, user_id, body) VALUES ($1, $2, $3)',
    values: [id, request.headers['x-user-id'], JSON.stringify(request.body)],
  });
  return reply.code(202).send({ id });
});
server.get<{ Querystring: { namespace: string } }>('/list', async (request, reply) => {
  const { rows } = await pool.query({
    name: 'bare_list',
    text: 'SELECT * FROM deployments WHERE namespace = $1 AND NOT tombstone ORDER BY identifier LIMIT 50',
    values: [request.query.namespace],
  });
  return reply.send({ items: rows });
});
await server.listen({ host: '127.0.0.1', port: Number(port) });
