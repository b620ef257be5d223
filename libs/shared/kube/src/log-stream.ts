/** A followed log: a response that lasts until the container ends, or the caller aborts. */
import type { IncomingMessage } from 'node:http';
import { type Access, closeIdleSockets } from './credentials.ts';
import {
  asKubeError,
  type ExchangeLimits,
  type HttpRequest,
  limitTime,
  openRequest,
  readAnswer,
} from './http-exchange.ts';
import { type CallSubject, errorFromAnswer } from './kube-error.ts';
import { refusalBytesMax } from './limits.ts';
import { type Transport, withTraceparent } from './transport.ts';

/** The deadline is for the start of the response. The signal also ends it later. */
type Limits = Pick<ExchangeLimits, 'deadlineMs' | 'signal'>;

export async function openLogStream(
  transport: Transport,
  request: HttpRequest,
  limits: Limits,
): Promise<AsyncIterable<string>> {
  const access = await transport.access(request.subject, limits);
  return textOf(await open(access, request, limits, transport.refused), request.subject);
}

function open(
  access: Access,
  request: HttpRequest,
  limits: Limits,
  onRefused: () => void,
): Promise<IncomingMessage> {
  const { subject } = request;
  // Such calls are rare, so a new socket costs little, and it can't be stale.
  closeIdleSockets(access.pools.logs);
  return new Promise((resolve, reject) => {
    const outgoing = openRequest(access, access.pools.logs, withTraceparent(request));
    const fail = (error: Error) => {
      release();
      reject(asKubeError(subject, error));
      outgoing.destroy();
    };
    const release = limitTime(subject, limits, fail);
    outgoing.on('error', fail);
    outgoing.on('response', (incoming) => {
      const { statusCode: status = 0, headers } = incoming;
      if (status !== 200) {
        if (status === 401) onRefused();
        readAnswer(incoming, subject, refusalBytesMax, (error, body) =>
          fail(error ?? errorFromAnswer(subject, status, headers, body)),
        );
        return;
      }
      release();
      const close = () => incoming.destroy();
      limits.signal?.addEventListener('abort', close);
      incoming.once('close', () => limits.signal?.removeEventListener('abort', close));
      resolve(incoming.setEncoding('utf8'));
    });
    outgoing.end();
  });
}

async function* textOf(incoming: IncomingMessage, subject: CallSubject): AsyncGenerator<string> {
  try {
    yield* incoming;
  } catch (error) {
    throw error instanceof Error ? asKubeError(subject, error) : error;
  }
}
