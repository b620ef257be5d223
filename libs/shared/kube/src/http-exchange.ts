/**
 * One HTTP exchange with the API server: a request, and its complete response or its stream. It
 * doesn't use a typed client, which reaches a third of the rate and needs ten times the CPU
 * (measured).
 */
import http from 'node:http';
import https from 'node:https';
import { type Access, closeIdleSockets } from './credentials.ts';
import { type CallSubject, errorWithoutAnswer, KubeError, NoAnswer } from './kube-error.ts';

export type HttpRequest = {
  readonly subject: CallSubject;
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  /** Path and query below the API server's root. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | null;
};

export type HttpAnswer = {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: string;
};

export type ExchangeLimits = {
  /** From now to the last byte of the response. */
  readonly deadlineMs: number;
  readonly answerBytesMax: number;
  readonly signal: AbortSignal | null;
};

/**
 * Sends a request and reads the response, whatever its status.
 *
 * @throws {KubeError} with status 0 if there is no complete response
 */
export async function exchange(
  access: Access,
  request: HttpRequest,
  limits: ExchangeLimits,
): Promise<HttpAnswer> {
  if (limits.signal?.aborted) {
    throw errorWithoutAnswer(request.subject, NoAnswer.Aborted, 'aborted', limits.signal.reason);
  }
  const endAtMs = performance.now() + limits.deadlineMs;
  try {
    return await exchangeOnce(access, request, limits);
  } catch (error) {
    // The server closed the idle socket while the request was on its way. Only a GET is safe to
    // repeat. The second try uses a new socket, so there is no third one.
    if (!(error instanceof StaleSocketError)) throw error;
    if (request.method !== 'GET') throw error.failure;
    closeIdleSockets(access.pools.calls);
    const deadlineMs = Math.max(1, Math.ceil(endAtMs - performance.now()));
    try {
      return await exchangeOnce(access, request, { ...limits, deadlineMs });
    } catch (second) {
      throw second instanceof StaleSocketError ? second.failure : second;
    }
  }
}

/** A reused socket was reset before the first byte of the response. */
class StaleSocketError extends Error {
  readonly failure: Error;
  constructor(failure: Error) {
    super('stale socket', { cause: failure });
    this.failure = failure;
  }
}

function exchangeOnce(
  access: Access,
  request: HttpRequest,
  limits: ExchangeLimits,
): Promise<HttpAnswer> {
  return new Promise((resolve, reject) => {
    const outgoing = openRequest(access, access.pools.calls, request);
    const fail = (error: Error) => {
      release();
      reject(error);
      outgoing.destroy();
    };
    const release = limitTime(request.subject, limits, (error) => {
      fail(error);
      // The connection may have been dropped silently, and the idle ones too.
      if (error.reason === NoAnswer.DeadlineExceeded) closeIdleSockets(access.pools.calls);
    });
    let answered = false;
    outgoing.on('error', (error) => {
      const failure = asKubeError(request.subject, error);
      const stale = !answered && outgoing.reusedSocket && isCutConnection(error);
      fail(stale ? new StaleSocketError(failure) : failure);
    });
    outgoing.on('response', (incoming) => {
      answered = true;
      readAnswer(incoming, request.subject, limits.answerBytesMax, (error, body) => {
        if (error !== null) {
          fail(error);
          return;
        }
        release();
        resolve({ status: incoming.statusCode ?? 0, headers: incoming.headers, body });
      });
    });
    outgoing.end(request.body ?? undefined);
  });
}

/** Opens a request on a pool. The caller must end it, and listen for its response and error. */
export function openRequest(
  access: Access,
  agent: http.Agent,
  request: HttpRequest,
): http.ClientRequest {
  const send = access.secure ? https.request : http.request;
  // Node sends the body of a DELETE without a length by default. The server would then treat the
  // body as the next request.
  const length: Record<string, number> =
    request.body === null ? {} : { 'Content-Length': Buffer.byteLength(request.body) };
  return send({
    agent,
    host: access.host,
    port: access.port,
    method: request.method,
    path: access.basePath + request.path,
    headers: { ...request.headers, ...length, ...access.headers },
  });
}

/**
 * Calls back when a call must end: at its deadline, or when the caller's signal aborts.
 *
 * @returns stops this; call it once the outcome is known
 */
export function limitTime(
  subject: CallSubject,
  limits: Pick<ExchangeLimits, 'deadlineMs' | 'signal'>,
  onEnd: (error: KubeError) => void,
): () => void {
  const { signal, deadlineMs } = limits;
  const timer = setTimeout(() => {
    const message = `no response within ${deadlineMs} ms`;
    onEnd(errorWithoutAnswer(subject, NoAnswer.DeadlineExceeded, message));
  }, deadlineMs);
  const onAbort = () =>
    onEnd(errorWithoutAnswer(subject, NoAnswer.Aborted, 'aborted', signal?.reason));
  signal?.addEventListener('abort', onAbort, { once: true });
  // Deferred, so that the caller already has the returned function.
  if (signal?.aborted) queueMicrotask(onAbort);
  return () => {
    clearTimeout(timer);
    signal?.removeEventListener('abort', onAbort);
  };
}

/** Reads a complete response, up to a maximum size. Calls back exactly once. */
export function readAnswer(
  incoming: http.IncomingMessage,
  subject: CallSubject,
  bytesMax: number,
  callBack: (error: Error | null, body: string) => void,
): void {
  const chunks: Buffer[] = [];
  let bytes = 0;
  let done = false;
  const finish = (error: Error | null, body: string) => {
    if (done) return;
    done = true;
    callBack(error, body);
  };
  incoming.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes > bytesMax) {
      const message = `the response is larger than ${bytesMax} bytes`;
      finish(errorWithoutAnswer(subject, NoAnswer.AnswerTooLarge, message), '');
      return;
    }
    chunks.push(chunk);
  });
  incoming.on('end', () => {
    const whole = chunks.length === 1 && chunks[0] ? chunks[0] : Buffer.concat(chunks);
    finish(null, whole.toString('utf8'));
  });
  incoming.on('error', (error) => finish(asKubeError(subject, error), ''));
  incoming.on('close', () => {
    const message = 'the connection ended before the response was complete';
    finish(errorWithoutAnswer(subject, NoAnswer.ConnectionFailed, message), '');
  });
}

/** Converts errors of sockets, TLS and HTTP parsing to KubeErrors. A KubeError stays as it is. */
export function asKubeError(subject: CallSubject, error: Error): KubeError {
  if (error instanceof KubeError) return error;
  const code = 'code' in error && typeof error.code === 'string' ? error.code : '';
  const reason = code.startsWith('HPE_') ? NoAnswer.MalformedAnswer : NoAnswer.ConnectionFailed;
  return errorWithoutAnswer(subject, reason, error.message, error);
}

function isCutConnection(error: Error): boolean {
  return 'code' in error && (error.code === 'ECONNRESET' || error.code === 'EPIPE');
}
