/** A reader of server-sent events, for tests. */
import { get, type IncomingMessage } from 'node:http';
import { createParser } from 'eventsource-parser';

export type SseEvent = {
  readonly id: string | null;
  readonly event: string;
  // oxlint-disable-next-line typescript/no-explicit-any -- tests read any event
  readonly data: any;
};

export type SseClient = {
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  readonly events: readonly SseEvent[];
  /** Number of comments received, such as heartbeats. */
  readonly comments: () => number;
  /** Resolves when the server ends the stream, or the connection breaks. */
  readonly ended: Promise<void>;
  readonly close: () => void;
};

export async function openSse(
  url: string,
  user: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<SseClient> {
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const request = get(url, { headers: { 'x-user-id': user, ...headers } }, resolve);
  request.on('error', reject);
  const response = await promise;
  const events: SseEvent[] = [];
  let comments = 0;
  const parser = createParser({
    onEvent: ({ id = null, event = 'message', data }) =>
      events.push({ id, event, data: JSON.parse(data) }),
    onComment: () => (comments += 1),
  });
  response.setEncoding('utf8').on('data', (text: string) => parser.feed(text));
  const ended = Promise.withResolvers<void>();
  response.on('close', ended.resolve);
  response.on('error', () => ended.resolve());
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    events,
    comments: () => comments,
    ended: ended.promise,
    close: () => response.destroy(),
  };
}
