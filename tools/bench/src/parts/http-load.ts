/** Sends requests over keep-alive connections, with a fixed number in flight. */
import { Agent, request } from 'node:http';

export type HttpRequest = {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
};

/** If a response takes longer, the benchmark fails. */
const responseDeadlineMs = 30_000;

/**
 * @param createRequest returns the request with this number, from 0 to count - 1
 * @returns the time until each response, in milliseconds
 * @throws Error if a request fails
 */
export async function httpLoad(
  baseUrl: string,
  count: number,
  inFlight: number,
  createRequest: (index: number) => HttpRequest,
): Promise<readonly number[]> {
  const { hostname, port } = new URL(baseUrl);
  const agent = new Agent({ keepAlive: true, maxSockets: inFlight });
  const latenciesMs: number[] = [];
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let index = next++; index < count; index = next++) {
      const beganMs = performance.now();
      const status = await send(agent, hostname, port, createRequest(index));
      latenciesMs.push(performance.now() - beganMs);
      if (status >= 300) throw new Error(`${createRequest(index).path} responded with ${status}`);
    }
  };
  try {
    await Promise.all(Array.from({ length: inFlight }, worker));
  } finally {
    agent.destroy();
  }
  return latenciesMs;
}

function send(agent: Agent, hostname: string, port: string, options: HttpRequest): Promise<number> {
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  const sent = request(
    {
      agent,
      hostname,
      port,
      method: options.method,
      path: options.path,
      headers: { ...options.headers, 'content-length': Buffer.byteLength(options.body) },
      timeout: responseDeadlineMs,
    },
    (response) => {
      response.resume();
      response.on('end', () => resolve(response.statusCode ?? 0));
      response.on('error', reject);
    },
  );
  sent.on('error', reject);
  sent.on('timeout', () =>
    sent.destroy(new Error(`timed out after ${responseDeadlineMs / 1_000} s`)),
  );
  sent.end(options.body);
  return promise;
}
