/** What the noisy team of `fairness` does. Its connections stay open until `stack` is disposed. */
import { connect, type Socket } from 'node:net';
import { httpLoad } from '../parts/http-load.ts';
import { createPath, deploy, getNoisyMember } from './teams.ts';

/** More than the API allows for all teams together. */
const waitsMax = 1_100;
/** Few enough for the API's queue, so that only the limit of waits rejects one. */
const waitsPerStep = 130;
const unreadConnections = 600;
/** On the loopback interface, the kernel's buffers take the first few MiB of a connection. */
const requestsPerConnection = 8;
const listPath = '/api/v1/deployments/requests?limit=100';
const pageBytesMin = 900_000;

export const largeDeployments = 20;

/** Fills two pages with deployments near the size limit. Returns the ID of the last request. */
export async function createLargeDeployments(url: string): Promise<string> {
  const env = Array.from({ length: 30 }, (_, index) => ({
    name: `V${index}`,
    value: 'x'.repeat(2_000),
  }));
  const files = [{ path: '/etc/large.txt', content: 'x'.repeat(60_000) }];
  let id = '';
  for (let index = 0; index < largeDeployments; index += 1) {
    id = await deploy(url, getNoisyMember(0), { identifier: `large-${index}.noisy`, env, files });
  }
  return id;
}

/** The path of the second page, which stays the same when deployments are added. */
export async function findLargePage(url: string): Promise<string> {
  const { nextCursor } = JSON.parse(await read(url, listPath));
  const path = `${listPath}&cursor=${encodeURIComponent(nextCursor)}`;
  const { length } = await read(url, path);
  if (length < pageBytesMin) throw new Error(`a page has only ${length} bytes`);
  return path;
}

/**
 * Waits for a rollout that never ends, until the API rejects a wait.
 *
 * @returns a function that counts the waits that are still open
 */
export async function holdWaits(
  stack: AsyncDisposableStack,
  url: string,
  requestId: string,
): Promise<() => number> {
  const path = `/api/v1/deployments/requests/${requestId}`;
  const open = new Set<Socket>();
  for (let index = 0; index < waitsMax && open.size === index; index += 1) {
    const socket = send(stack, url, formatGet(`${path}?wait=rollout&timeoutSeconds=120`, index));
    open.add(socket.once('data', () => open.delete(socket)));
    if (index % waitsPerStep === 0) await read(url, path);
  }
  return () => open.size;
}

export function leaveResponsesUnread(stack: AsyncDisposableStack, url: string, path: string): void {
  for (let index = 0; index < unreadConnections; index += 1) {
    send(stack, url, formatGet(path, index).repeat(requestsPerConnection));
  }
}

/** Resolves when `burst-0.noisy` and the following ones are accepted. */
export async function sendChanges(url: string, count: number): Promise<void> {
  await httpLoad(url, count, 128, (index) => ({
    method: 'POST',
    path: createPath,
    headers: { 'content-type': 'application/json', 'x-user-id': getNoisyMember(index) },
    body: JSON.stringify({ identifier: `burst-${index}.noisy`, image: 'nginx:1.27' }),
  }));
}

async function read(url: string, path: string): Promise<string> {
  return (await fetch(url + path, { headers: { 'x-user-id': getNoisyMember(0) } })).text();
}

function formatGet(path: string, member: number): string {
  return `GET ${path} HTTP/1.1\r\nHost: localhost\r\nX-User-ID: ${getNoisyMember(member)}\r\n\r\n`;
}

function send(stack: AsyncDisposableStack, url: string, text: string): Socket {
  const { port, hostname } = new URL(url);
  // The API resets the connections that don't read.
  const socket = connect(Number(port), hostname).on('error', () => undefined);
  stack.defer(() => void socket.destroy());
  socket.write(text);
  return socket;
}
