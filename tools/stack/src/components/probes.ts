/** Readiness probes. Each returns null if ready, or else the reason. None of them rejects. */
import { request } from 'node:https';
import { connect } from 'node:net';
import { errorCode } from '@windlass/testkit';
import { loopbackHost } from '../ports/probe.ts';
import { connectionRefused } from '../supervisor/component.ts';

/** A ready component on loopback responds in milliseconds. A suspended one never does. */
const probeDeadlineMs = 2_000;
/** How much of a response body fits on a line of `make status`. */
const bodyShownMax = 160;

/** Ready if the URL returns 200. */
export async function probeHttp(url: string, signal: AbortSignal): Promise<string | null> {
  try {
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(probeDeadlineMs)]);
    const response = await fetch(url, { signal: deadline, headers: { connection: 'close' } });
    const body = await response.text();
    if (response.status === 200) return null;
    const shown = body.replaceAll(/\s+/g, ' ').slice(0, bodyShownMax);
    return `${new URL(url).pathname} returned ${response.status} ${shown}`.trimEnd();
  } catch (error) {
    return `${new URL(url).pathname}: ${describe(error)}`;
  }
}

/**
 * Ready if the API server responds. The probe doesn't log in, so it accepts 401 too. The launcher
 * has already waited for /readyz: this probe shows that the server still runs and isn't suspended.
 */
export function probeApiServer(port: number, signal: AbortSignal): Promise<string | null> {
  return new Promise((resolve) => {
    const probe = request(
      {
        host: loopbackHost,
        port,
        path: '/readyz',
        agent: false,
        signal: AbortSignal.any([signal, AbortSignal.timeout(probeDeadlineMs)]),
        // The probe only checks for a response, and sends nothing secret.
        rejectUnauthorized: false,
      },
      (response) => {
        const { statusCode = 0 } = response;
        response.resume();
        resolve(statusCode === 200 || statusCode === 401 ? null : `/readyz returned ${statusCode}`);
      },
    );
    probe.once('error', (error) => resolve(`/readyz: ${describe(error)}`));
    probe.end();
  });
}

/**
 * Ready if the server responds to an SSLRequest (PostgreSQL's protocol, "SSL Session Encryption"):
 * then it accepts connections and starts a process for each.
 */
export function probePostgres(port: number, signal: AbortSignal): Promise<string | null> {
  return new Promise((resolve) => {
    const socket = connect({ host: loopbackHost, port });
    const finish = (reason: string | null) => {
      signal.removeEventListener('abort', stop);
      socket.destroy();
      resolve(reason);
    };
    const stop = () => finish('interrupted');
    signal.addEventListener('abort', stop, { once: true });
    socket.setTimeout(probeDeadlineMs, () => finish('timed out'));
    socket.once('error', (error) => finish(describe(error)));
    socket.once('end', () => finish('connection closed'));
    socket.once('connect', () => socket.write(Buffer.from([0, 0, 0, 8, 4, 210, 22, 47])));
    socket.once('data', (response) => {
      const known = response[0] === 'S'.charCodeAt(0) || response[0] === 'N'.charCodeAt(0);
      finish(known ? null : 'not a PostgreSQL server');
    });
  });
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) return 'failed';
  if (error.name === 'TimeoutError') return 'timed out';
  // fetch has the connection error in its `cause`.
  const code = errorCode(error.cause) ?? errorCode(error);
  return code === 'ECONNREFUSED' ? connectionRefused : (code ?? error.message);
}
