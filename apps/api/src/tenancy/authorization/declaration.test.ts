import fastify, { type FastifyContextConfig } from 'fastify';
import { Type } from 'typebox';
import { expect, it } from 'vitest';
import { authorizeRequests } from './authorize.ts';
import { readTarget, type TargetDeclaration } from './declaration.ts';

const complete = {
  action: 'deployment.read',
  role: 'reader',
  target: { kind: 'deployment', name: 'path.id' },
  previews: 'allowed',
} as const;
const { role: _role, ...withoutRole } = complete;
const { action: _action, ...withoutAction } = complete;

const schema = { params: Type.Object({ id: Type.String() }) };

function addRoute(config: FastifyContextConfig): void {
  const server = fastify();
  authorizeRequests(server, null as never);
  server.get('/things/:id', { config, schema }, () => '');
}

it.each<[FastifyContextConfig, string]>([
  [{}, 'must declare role, target and previews'],
  [withoutRole, 'must declare role, target and previews'],
  [withoutAction, 'must have an action'],
  [{ ...complete, target: { kind: 'deployment' } }, 'must have a name'],
  [{ ...complete, target: { kind: 'deployment', name: 'path.name' } }, "schema doesn't have"],
  [{ ...complete, target: { ...complete.target, namespace: 'body.ns' } }, "schema doesn't have"],
])("doesn't add a route with the config %j", (config, problem) => {
  expect(() => addRoute(complete)).not.toThrow();
  expect(() => addRoute(config)).toThrow(new RegExp(`^GET /things/:id: .*${problem}`));
});

const put = { kind: 'deployment', name: 'path.id', namespace: 'body.namespace' } as const;
const list = { kind: 'none', namespace: 'query.namespace' } as const;

it.each<[TargetDeclaration, object, string | null]>([
  [put, { params: { id: 'web.red' }, body: { namespace: 'blue' } }, 'red'],
  [put, { params: { id: 'web' }, body: { namespace: 'red' } }, 'red'],
  [put, { params: { id: 'web' }, query: { namespace: 'red' } }, null],
  [{ kind: 'request', name: 'path.id' }, { params: { id: 'my-key.red' } }, null],
  [{ kind: 'lock', name: 'body.key' }, { body: { key: 'red/a.blue/b' } }, 'red'],
  [list, { query: { namespace: 'red' } }, 'red'],
  [list, { query: { namespace: ['red', 'blue'] } }, null],
])('reads only the declared fields of %j in %j', (declared, parts, namespace) => {
  const request = { params: {}, query: {}, body: undefined, ...parts };
  expect(readTarget(declared, request).namespace).toBe(namespace);
});
