/**
 * Careless clients. Each is a new user or admin with a short-lived token, who deploys, opens everything that
 * the console shows, and then drops the connections or lets the token expire.
 */
import type { Random } from '@windlass/base';
import { type Clients, createClients } from './clients.ts';
import { type Api, logIn } from './login.ts';

const pace = { clientsCount: 2, intervalMs: 1_000 };
/** Often longer than the token lasts. */
const visitMsMax = 12_000;
const cleanUpMs = 30_000;

const listPages = (name: string) => [
  'overview',
  'deployments',
  'databases',
  'locks',
  'locks/cluster',
  'streams',
  'audit',
  'me',
  'events',
  `events?deployment=${name}`,
  `why/${name}`,
  `no-such-page/${name}`,
  ...['pods', 'events', 'history', 'logs?follow=true'].map((each) => `deployments/${name}/${each}`),
];

export function createVisitors(api: Api, runId: string, random: Random): Clients {
  const deployed = new Set<string>();

  const arrive = (name: string, stayMs: number) => {
    const roles = /[02468]$/.test(name) ? ['admin'] : [];
    return logIn(api, { name, roles }, AbortSignal.timeout(stayMs));
  };
  const remove = async (name: string) => {
    const { send } = await arrive(name, cleanUpMs);
    const { status } = await send('DELETE', `deployments/${name}`);
    // After a 404, a request whose connection was dropped may still create the deployment.
    if (status === 202) deployed.delete(name);
  };
  const attempt = async (number: number) => {
    const name = `visitor-${runId}-${number}`;
    const { send } = await arrive(name, random.integer(100, visitMsMax));
    deployed.add(name);
    const spec = { image: 'nginx:1.27', service: { ports: [{ port: 80 }] } };
    const { ok } = await send('PUT', `deployments/${name}?wait=rollout`, spec);
    await Promise.all(listPages(name).map((path) => send('GET', path)));
    await remove(name);
    return ok;
  };
  const clear = async () => void (await Promise.all([...deployed].map(remove)));
  return createClients({ name: 'visitors', ...pace, attempt, clear });
}
