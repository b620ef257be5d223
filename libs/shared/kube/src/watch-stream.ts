/** One watch: a request whose response has one line per event, until either side ends it. */
import type { StreamRequest } from './calls.ts';
import { classifyKubeError } from './error-table.ts';
import { type CallSubject, errorWithoutResponse, KubeError, NoResponse } from './kube-error.ts';
import { watchOpenMs } from './limits.ts';
import type { Transport } from './transport.ts';
import {
  createLineSplitter,
  type MalformedLine,
  parseWatchLine,
  type WatchProgress,
} from './watch-lines.ts';

/** Why a watch ended. */
type Ending =
  /** The API server has closed the response without an error, as it does after the timeout. */
  | { readonly reason: 'expired' }
  /** The resource version is too old, so the caller must list the objects again. */
  | { readonly reason: 'gone' }
  /** The caller's signal was aborted. */
  | { readonly reason: 'stopped' }
  /** There was no data for too long, so the connection was dropped silently. */
  | { readonly reason: 'silent'; readonly error: KubeError }
  | { readonly reason: 'failed' | 'malformed'; readonly error: KubeError };

export type WatchEnd = Ending & {
  /** Whether the API server had accepted the watch. */
  readonly opened: boolean;
};

type Watch = {
  readonly subject: CallSubject;
  readonly signal: AbortSignal;
  readonly onEvent: (event: WatchProgress) => void;
};

/** Never throws for failures of the network or the API server. The result has the reason. */
export async function runWatch(
  transport: Transport,
  request: StreamRequest,
  signal: AbortSignal,
  onEvent: (event: WatchProgress) => void,
): Promise<WatchEnd> {
  let opened = false;
  try {
    const chunks = await transport.stream(request, { deadlineMs: watchOpenMs, signal });
    opened = true;
    const ending = await readResponse({ subject: request.subject, signal, onEvent }, chunks);
    return { ...ending, opened };
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    return { ...classifyFailure(error, signal), opened };
  }
}

/** @throws KubeError if the connection fails, or the API server sends an error */
async function readResponse(watch: Watch, chunks: AsyncIterable<Buffer>): Promise<Ending> {
  const splitLines = createLineSplitter();
  for await (const chunk of chunks) {
    const lines = splitLines(chunk);
    if (!lines.ok) return toMalformed(watch.subject, lines.error);
    const ending = deliverEvents(watch, lines.value);
    if (ending !== null) return ending;
  }
  return { reason: 'expired' };
}

/**
 * Passes the event of each line to `onEvent`. Returns null if the watch continues.
 *
 * @throws KubeError if a line is an error from the API server
 */
function deliverEvents(
  { subject, signal, onEvent }: Watch,
  lines: readonly string[],
): Ending | null {
  for (const line of lines) {
    // `onEvent` may have stopped the watch in the middle of a chunk.
    if (signal.aborted) return { reason: 'stopped' };
    const parsed = parseWatchLine(subject, line);
    if (!parsed.ok) return toMalformed(subject, parsed.error);
    const event = parsed.value;
    if (event === null) continue;
    if (event.type === 'error') throw event.error;
    onEvent(event);
  }
  return null;
}

function toMalformed(subject: CallSubject, { message }: MalformedLine): Ending {
  const error = errorWithoutResponse(subject, NoResponse.MalformedResponse, message);
  return { reason: 'malformed', error };
}

function classifyFailure(error: KubeError, signal: AbortSignal): Ending {
  if (signal.aborted) return { reason: 'stopped' };
  if (classifyKubeError(error) === 'gone') return { reason: 'gone' };
  if (error.reason === NoResponse.DeadlineExceeded) return { reason: 'silent', error };
  return { reason: 'failed', error };
}
