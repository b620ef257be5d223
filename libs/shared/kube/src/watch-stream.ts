/** One watch: a request whose response has one line per event, until either side ends it. */
import type { StreamRequest } from './calls.ts';
import { classifyKubeError } from './error-table.ts';
import { errorWithoutResponse, KubeError, NoResponse } from './kube-error.ts';
import { watchOpenMs } from './limits.ts';
import type { Transport } from './transport.ts';
import { createLineSplitter, parseWatchLine, type WatchProgress } from './watch-lines.ts';

/** How a watch ended. `opened`: the API server had accepted it. */
export type WatchEnd = { readonly opened: boolean } & (
  | { readonly reason: 'expired' | 'gone' | 'stopped' }
  /** There was no data for too long, so the connection was dropped silently. */
  | { readonly reason: 'silent'; readonly error: KubeError }
  | { readonly reason: 'failed' | 'malformed'; readonly error: KubeError }
);

/** Never throws for failures of the network or the API server. The result has the reason. */
export async function runWatch(
  transport: Transport,
  request: StreamRequest,
  signal: AbortSignal,
  onEvent: (event: WatchProgress) => void,
): Promise<WatchEnd> {
  const { subject } = request;
  const split = createLineSplitter();
  let opened = false;
  const malformed = ({ message }: { readonly message: string }): WatchEnd => {
    const error = errorWithoutResponse(subject, NoResponse.MalformedResponse, message);
    return { reason: 'malformed', error, opened };
  };
  try {
    const chunks = await transport.stream(request, { deadlineMs: watchOpenMs, signal });
    opened = true;
    for await (const chunk of chunks) {
      const lines = split(chunk);
      if (!lines.ok) return malformed(lines.error);
      for (const line of lines.value) {
        if (signal.aborted) return { reason: 'stopped', opened };
        const event = parseWatchLine(subject, line);
        if (!event.ok) return malformed(event.error);
        if (event.value?.type === 'error') throw event.value.error;
        if (event.value !== null) onEvent(event.value);
      }
    }
    return { reason: 'expired', opened };
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    if (signal.aborted) return { reason: 'stopped', opened };
    if (classifyKubeError(error) === 'gone') return { reason: 'gone', opened };
    const reason = error.reason === NoResponse.DeadlineExceeded ? 'silent' : 'failed';
    return { reason, error, opened };
  }
}
