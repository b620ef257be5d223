/** Starts the API of any version, and reads what its users see. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { plainEnv, startProcess, waitForReadyApi } from '@windlass/testkit';
import type { Json } from '../fixtures.ts';

export type Api = AsyncDisposable & {
  /** @param request such as `PUT deployments/web.shop`. @throws unless it succeeds */
  readonly call: (request: string, body?: object, user?: string) => Promise<Json>;
};

const stopDeadlineMs = 30_000;
const callDeadlineMs = 120_000;

/** @param program the API or the single pod */
export async function startApi(
  program: string,
  folder: string,
  settings: Readonly<Record<string, string>>,
): Promise<Api> {
  const name = `api-${crypto.randomUUID()}`;
  const common = { LOG_FORMAT: 'text', HTTP_PORT: '0', ADMIN_USERS: 'admin', RATE_LIMIT_MAX: '0' };
  const server = await startProcess({
    name,
    command: process.execPath,
    args: [program],
    env: { ...plainEnv(), ...common, ...settings },
    workDir: folder,
    logFile: join(folder, `${name}.log`),
    pidFile: join(folder, `${name}.pid`),
    stopSignal: 'SIGTERM',
    stopDeadlineMs,
  });
  const url = await waitForReadyApi(() => readFileSync(server.logFile, 'utf8'));
  return {
    call: (request, body, user = 'ada') => call(url, request, body, user),
    [Symbol.asyncDispose]: async () => void (await server.stop()),
  };
}

async function call(url: string, request: string, body: object | undefined, user: string) {
  const [method = '', path = ''] = request.split(' ');
  const response = await fetch(`${url}/api/v1/${path}`, {
    method,
    headers: {
      'x-user-id': user,
      ...(method !== 'GET' && { 'x-request-id': crypto.randomUUID() }),
      ...(body && { 'content-type': 'application/json' }),
    },
    ...(body && { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(callDeadlineMs),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${request} returned ${response.status}: ${text}`);
  return JSON.parse(text || 'null');
}

const revisionFields =
  'revision requestId operation status spec healthy crashed error degraded release warnings acceptedRisk createdBy createdAt endedAt';
const operationFields = 'id type change origin status code reason createdBy createdAt endedAt';

/** By path, the fields that depend neither on the time, nor on a cluster. */
const storedFields: Readonly<Record<string, string>> = {
  'deployments/requests':
    'id requestId userId identifier namespace team type operation status revision spec error deadLettered createdAt',
  deployments: 'identifier namespace userId revision image replicas labels uid createdAt',
  'deployments/web.shop/history': revisionFields,
  'deployments/worker.shop/history': revisionFields,
  'deployments/legacy.shop/history': revisionFields,
  'deployments/gone.shop/history': revisionFields,
  'dead-letters': 'id userId identifier requestId revision reason attempts createdAt',
  databases: 'id name namespace userId engine operator spec status deletionProtection createdAt',
  'databases/orders.shop/operations': operationFields,
  'databases/cache.shop/operations': operationFields,
  previews: 'pool namespace state id name host createdBy createdAt expiresAt',
  'audit?limit=100': 'id at userId role action target namespace revision outcome detail',
};

/** The lists as an admin sees them, by path. */
export async function readLists(api: Api): Promise<Readonly<Record<string, readonly Json[]>>> {
  const lists: Record<string, Json[]> = {};
  for (const [path, fields] of Object.entries(storedFields)) {
    const { items } = await api.call(`GET ${path}`, undefined, 'admin');
    const names = fields.split(' ');
    lists[path] = items.map((item: object) =>
      Object.fromEntries(Object.entries(item).filter(([name]) => names.includes(name))),
    );
  }
  return lists;
}
