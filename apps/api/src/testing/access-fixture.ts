/** For tests that cover every route: one resource of each kind, and a valid request per route. */
import { generateOpenapiDocument } from '../generate-openapi.ts';
import type { TestApi } from './test-api.ts';
import { finishOldestRevision, showDeployment } from './worker-stand-in.ts';

/** The names and IDs that address a resource, by its kind in the path. */
type Names = Readonly<Record<Kind, readonly string[]>>;
const kinds = ['requests', 'dead-letters', 'databases', 'operations', 'deployments'] as const;
type Kind = (typeof kinds)[number];

export type Resources = {
  /** Name of the deployment and the database. Also the request ID of both creations. */
  readonly name: string;
  readonly namespace: string;
  readonly names: Names;
};

const unusedId = '01930f0e-0000-7000-8000-000000000000';
export const missingNames: Readonly<Record<Kind, string>> = {
  requests: unusedId,
  'dead-letters': unusedId,
  databases: 'missing',
  operations: unusedId,
  deployments: 'missing',
};

type Target = Pick<Resources, 'name' | 'namespace'>;
type CallOptions = {
  readonly id?: string;
  readonly key?: string;
  readonly headers?: Readonly<Record<string, string>>;
};
const image = 'nginx:1.27';

/** Valid bodies, for the routes that need one. */
function buildBodies({ name, namespace }: Target): Readonly<Record<string, object>> {
  return {
    'POST /api/v1/deployments/requests/create': { identifier: name, namespace, image },
    'PATCH /api/v1/deployments/requests/{id}': { replicas: 2 },
    'PUT /api/v1/deployments/{id}': { namespace, image: 'nginx:1.28' },
    'POST /api/v1/deployments/{id}/scale': { replicas: 2 },
    'POST /api/v1/deployments/{id}/runs': { command: ['true'] },
    'POST /api/v1/deployments/{id}/adopt': { namespace },
    'POST /api/v1/databases': { name, namespace, engine: 'postgres' },
    'PUT /api/v1/databases/{id}': { namespace, engine: 'postgres', replicas: 2 },
    'POST /api/v1/databases/{id}/adopt': { namespace },
    'PATCH /api/v1/databases/{id}': { deletionProtection: false },
    'POST /api/v1/databases/{id}/operations': { type: 'restart' },
    'PATCH /api/v1/secrets/{namespace}/{name}': { values: { KEY: 'value' } },
    'POST /api/v1/previews/{pool}/{name}/abandon': { opener: 'a-client' },
    'POST /api/v1/locks/force-release': {
      scope: 'REGIONAL',
      key: `${namespace}/job`,
      token: 1,
      reason: 'it hangs',
    },
  };
}

/** Calls a route, such as `GET /api/v1/databases/{id}`, with a valid body. */
export function callRoute(
  api: TestApi,
  user: string,
  route: string,
  { id = '', key, headers = {}, ...target }: Target & CallOptions,
) {
  const [method = '', path = ''] = route.split(' ');
  const query = path.endsWith('/deployments/{id}/tunnel') ? '?port=80' : '';
  const filled = path
    .replace('{id}', id)
    .replace('{identifier}', target.name)
    .replace('{pool}', 'a-pool')
    .replace('{name}', 'a-run')
    .replace('{namespace}', target.namespace);
  return api.call(user, method, filled + query, {
    body: buildBodies(target)[route],
    headers: key === undefined ? headers : { ...headers, 'x-request-id': key },
  });
}

/** A deployment with a dead letter, and a database with an operation. */
export async function createResources(
  api: TestApi,
  user: string,
  target: Target,
): Promise<Resources> {
  const { name, namespace } = target;
  const create = async (route: string) => {
    const { status, body } = await callRoute(api, user, route, { ...target, key: name });
    if (status !== 202) throw new Error(`${route}: ${JSON.stringify(body)}`);
    return body;
  };
  const request = await create('POST /api/v1/deployments/requests/create');
  await finishOldestRevision(api, name, { kind: 'failure', deadLetter: true });
  await showDeployment(api, request);
  const [letter] = (await api.call(user, 'GET', '/api/v1/dead-letters')).body.items;
  const { database, operation } = await create('POST /api/v1/databases');
  const names = {
    requests: [request.id, name],
    'dead-letters': [letter.id],
    databases: [name, database.id],
    operations: [operation.id],
    deployments: [name],
  };
  return { name, namespace, names };
}

/**
 * The operations of the OpenAPI document, such as `GET /api/v1/databases/{id}`. Deletions last. A
 * file has several targets, so ../files/files.integration.test.ts tests who can reach it.
 */
export async function allRoutes(): Promise<readonly string[]> {
  const { paths } = await generateOpenapiDocument();
  const routes = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
  const isDeletion = (route: string) => Number(route.startsWith('DELETE '));
  return routes
    .filter((route) => !route.includes('/api/v1/files'))
    .toSorted((left, right) => isDeletion(left) - isDeletion(right));
}

/** @throws Error if the ID in the route's path is of an unknown kind */
export function getResourceKind(route: string): Kind {
  const kind = kinds.find((each) => route.includes(`/${each}/{id}`));
  if (kind === undefined) throw new Error(`${route} is about nothing known`);
  return kind;
}
