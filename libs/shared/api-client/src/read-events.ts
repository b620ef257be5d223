/** Reads the server-sent events of one response. Events and followed logs use it. */
import { createParser } from 'eventsource-parser';

/** Three heartbeats of the API. By default, it sends one every 15 s. */
export const SILENCE_MS_DEFAULT = 45_000;
/** Much larger than the API's largest event. Anything longer isn't an event. */
const EVENT_CHARS_MAX = 1_048_576;

export const EVENT_STREAM = 'text/event-stream';

export type SseEvent = {
  /** The last ID in the stream so far. null if there was none. */
  readonly id: string | null;
  readonly event: string;
  readonly data: string;
};

export type EventReader = {
  /** Ends when the stream ends, for any reason. */
  readonly events: () => AsyncGenerator<SseEvent, void, undefined>;
  readonly retryMs: () => number | null;
  readonly cause: () => unknown;
  readonly close: () => void;
};

/** Parses server-sent events (HTML standard, 9.2). Reading throws if an event is too long. */
export function readEvents(
  body: ReadableStream<Uint8Array>,
  signal: AbortSignal,
  silenceMs: number,
): EventReader {
  const parsed: SseEvent[] = [];
  let lastId: string | null = null;
  let retryMs: number | null = null;
  const parser = createParser({
    maxBufferSize: EVENT_CHARS_MAX,
    onId: (id) => (lastId = id),
    onRetry: (delayMs) => (retryMs = delayMs),
    onEvent: ({ event = 'message', data }) => parsed.push({ id: lastId, event, data }),
    onError: ({ type }) => {
      // The standard says to ignore the other errors, such as unknown fields.
      if (type !== 'max-buffer-size-exceeded') return;
      throw new RangeError(`an event has more than ${EVENT_CHARS_MAX} characters`);
    },
  });
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let cause: unknown = null;
  // Cancels the reader instead of aborting the request: fetch ignores the request's signal once the
  // request is garbage-collected.
  const close = () => {
    signal.removeEventListener('abort', close);
    reader.cancel().catch(() => undefined);
  };
  signal.addEventListener('abort', close);
  if (signal.aborted) close();

  /** Returns the next piece of text. null if the stream has ended. */
  async function read(): Promise<string | null> {
    // Runs only while waiting for data, not while the caller handles an event.
    const silence = setTimeout(() => {
      cause = new Error(`no data received for ${silenceMs / 1_000} s`);
      close();
    }, silenceMs);
    try {
      const { done, value } = await reader.read();
      return done ? null : decoder.decode(value, { stream: true });
    } catch (error) {
      // The stream broke. The caller decides whether to report the cause.
      cause = error;
      return null;
    } finally {
      clearTimeout(silence);
    }
  }

  return {
    retryMs: () => retryMs,
    cause: () => cause,
    close,
    events: async function* () {
      for (let text = await read(); text !== null; text = await read()) {
        parser.feed(text);
        yield* parsed.splice(0);
      }
    },
  };
}
