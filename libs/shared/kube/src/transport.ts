/**
 * Sends requests with client-node, and adds credentials, a reused connection, limits, trace
 * context, span and metrics. Converts all failures to KubeErrors.
 */
import {
  CustomObjectsApi,
  createConfiguration,
  type RequestContext,
  ResponseContext,
  SelfDecodingBody,
  ServerConfiguration,
  VersionApi,
  wrapHttpLibrary,
} from '@kubernetes/client-node';
import { currentTraceparent, withSpan } from '@windlass/telemetry';
import { type Dispatcher, request as undiciRequest } from 'undici';
import type { Apis, Call, Limits, StreamRequest } from './calls.ts';
import type { PoolName } from './connections.ts';
import type { Credentials } from './credentials.ts';
import {
  asKubeError,
  type Deadline,
  readBody,
  readLastLines,
  startDeadline,
  untilSocketIsFree,
} from './exchange.ts';
import {
  type CallSubject,
  errorFromResponse,
  errorWithoutResponse,
  KubeError,
  NoResponse,
  toCodeLabel,
} from './kube-error.ts';
import type { KubeMetrics } from './kube-metrics.ts';
import { errorBodyBytesMax, responseBytesMax } from './limits.ts';

export type Transport = {
  /** Returns the response if it is successful (2xx). Otherwise throws a KubeError. */
  readonly call: <Value>(call: Call<Value>, limits: Limits) => Promise<Value>;
  /** A streaming body. The deadline only applies to opening it, and the signal at any time. */
  readonly stream: (request: StreamRequest, limits: Limits) => Promise<AsyncIterable<Buffer>>;
};

/** One HTTP request. */
type Attempt = {
  readonly subject: CallSubject;
  readonly server: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly pool: Dispatcher;
  readonly signal: AbortSignal;
  /** The response status. 0 until the headers arrive. */
  status: number;
};

export function createTransport(credentials: Credentials, metrics: KubeMetrics): Transport {
  const { connections } = credentials;
  /** Pools that have had a response, so they may have idle sockets. */
  const usedPools = new WeakSet<Dispatcher>();

  const prepare = async (
    { subject, headers }: Pick<StreamRequest, 'subject' | 'headers'>,
    poolName: PoolName,
    { signal, race }: Deadline,
  ): Promise<Attempt> => {
    const access = await race(Promise.resolve(credentials.access())).catch((error: unknown) => {
      signal.throwIfAborted();
      const message = 'could not load the credentials';
      throw errorWithoutResponse(subject, NoResponse.CredentialsFailed, message, error);
    });
    signal.throwIfAborted();
    const traceparent = currentTraceparent();
    const all = {
      'User-Agent': 'windlass',
      ...(traceparent === null ? {} : { traceparent }),
      ...headers,
      ...access.headers,
    };
    const pool = connections.getPool(poolName);
    return { subject, server: access.server, headers: all, pool, signal, status: 0 };
  };

  const fail = (attempt: Attempt, cause: unknown): KubeError => {
    const { subject, signal, pool } = attempt;
    const error = asKubeError(subject, signal.aborted ? signal.reason : cause);
    if (attempt.status === 401) credentials.invalidate();
    // The connection may have been dropped silently, and the idle ones too.
    if (error.reason === NoResponse.DeadlineExceeded) connections.retire(pool);
    return error;
  };

  const send = async <Value>(call: Call<Value>, deadline: Deadline, mayRetry: boolean) => {
    const attempt = await prepare(call, 'calls', deadline);
    const wasUsed = usedPools.has(attempt.pool);
    try {
      const value = await deadline.race(call.send(createApis(attempt)));
      return { value, status: attempt.status };
    } catch (cause) {
      const error = fail(attempt, cause);
      const isStale = wasUsed && attempt.status === 0 && resetCodes.has(error.code);
      if (!isStale || !mayRetry) throw error;
      connections.retire(attempt.pool);
      return null;
    } finally {
      if (attempt.status !== 0) usedPools.add(attempt.pool);
    }
  };

  const runCall: Transport['call'] = (call, limits) => {
    const { method, subject } = call;
    const { verb, resource, target } = subject;
    return withSpan(
      `kubernetes ${verb} ${resource}`,
      { 'http.request.method': method, 'k8s.resource': resource, 'k8s.object': target },
      async (span) => {
        const startMs = performance.now();
        const deadline = startDeadline(subject, limits);
        let code = 'bug';
        try {
          // The server may close an idle socket while a request is in flight. Only a GET is safe to
          // repeat. The second attempt uses a new socket, so there is no third one.
          for (let mayRetry = method === 'GET'; ; mayRetry = false) {
            const response = await send(call, deadline, mayRetry);
            if (response === null) continue;
            code = String(response.status);
            if (call.isExpected(response.value)) return response.value;
            const message = 'the response has an unexpected format';
            throw errorWithoutResponse(subject, NoResponse.MalformedResponse, message);
          }
        } catch (error) {
          if (error instanceof KubeError) code = toCodeLabel(error);
          throw error;
        } finally {
          deadline.release();
          span.setAttribute('http.response.status_code', code);
          metrics.request(verb, resource, code, (performance.now() - startMs) / 1_000);
        }
      },
      'client',
    );
  };

  const stream: Transport['stream'] = async (request, limits) => {
    const deadline = startDeadline(request.subject, limits);
    let attempt: Attempt | null = null;
    const end = (cause: unknown) => {
      deadline.release();
      if (attempt === null) return cause;
      const error = fail(attempt, cause);
      // If a watch's connection was dropped silently, those for other calls probably were too.
      if (request.pool === 'watches' && error.reason === NoResponse.DeadlineExceeded) {
        connections.retire(connections.getPool('calls'));
      }
      return error;
    };
    try {
      attempt = await prepare(request, request.pool, deadline);
      const body = await deadline.race(sendRequest(attempt, attempt.server + request.path));
      deadline.restart(request.durationMsMax);
      return (async function* () {
        try {
          yield* body;
          await untilSocketIsFree();
        } catch (cause) {
          throw end(cause);
        } finally {
          deadline.release();
        }
      })();
    } catch (cause) {
      throw end(cause);
    }
  };
  return { call: runCall, stream };
}

/** The other side has closed or reset the connection. */
const resetCodes = new Set<string | null>(['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET']);

/** The APIs of client-node for one attempt. They are only a few small objects. */
function createApis(attempt: Attempt): Apis {
  const { subject, server } = attempt;
  // client-node's default is fetch, which follows redirects and needs much more memory under load.
  const send = async (request: RequestContext) => {
    // CustomObjectsApi only knows named groups. The core group has an empty name, and its own path.
    const url = request.getUrl().replace(`${server}/apis//`, `${server}/api/`);
    const body = await sendRequest(attempt, url, request);
    const content = new SelfDecodingBody(
      Promise.resolve(await readBody(subject, body, responseBytesMax)),
    );
    return new ResponseContext(attempt.status, { 'content-type': 'application/json' }, content);
  };
  const configuration = createConfiguration({
    baseServer: new ServerConfiguration(server, {}),
    httpApi: wrapHttpLibrary({ send }),
  });
  return {
    objects: new CustomObjectsApi(configuration),
    version: new VersionApi(configuration),
    readText: async (path, bytesMax) =>
      String(await readBody(subject, await sendRequest(attempt, server + path), bytesMax)),
    readLastLines: async (path, bytesMax) =>
      readLastLines(await sendRequest(attempt, server + path), bytesMax),
  };
}

/**
 * Returns the body of a successful response.
 *
 * @param request from client-node; default: a GET
 */
async function sendRequest(
  attempt: Attempt,
  url: string,
  request?: RequestContext,
): Promise<AsyncIterable<Buffer>> {
  const { subject, pool, signal } = attempt;
  const content = request?.getBody();
  const { statusCode, headers, body } = await undiciRequest(url, {
    dispatcher: pool,
    signal,
    method: request?.getHttpMethod() ?? 'GET',
    headers: { ...request?.getHeaders(), ...attempt.headers },
    body: typeof content === 'string' ? content : null,
  });
  attempt.status = statusCode;
  if (statusCode < 300) return body;
  const text = String(
    await readBody(subject, body, request ? responseBytesMax : errorBodyBytesMax),
  );
  throw errorFromResponse(subject, statusCode, headers, text);
}
