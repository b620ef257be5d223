/** The server's time. A browser's clock can be minutes off, and all timestamps are the server's. */
import { useSyncExternalStore } from 'react';

const listeners = new Set<() => void>();
let offsetMs = 0;
let nowMs = Date.now();

/** The `Date` header has whole seconds, and a response takes time. Smaller offsets are noise. */
const TOLERANCE_MS = 2_000;

export function getNowMs(): number {
  return toServerMs(Date.now());
}

/** For times that a library has read from the browser's clock. */
export function toServerMs(browserMs: number): number {
  return browserMs + offsetMs;
}

/** Call this with each response of the API. */
export function syncClock({ headers }: Response): void {
  const errorMs = Date.parse(headers.get('date') ?? '') - getNowMs();
  if (!(Math.abs(errorMs) > TOLERANCE_MS)) return;
  offsetMs += errorMs;
  nowMs = getNowMs();
}

// One timer for all ages on the page.
setInterval(() => {
  nowMs = getNowMs();
  for (const listener of listeners) listener();
}, 1_000);

function subscribe(listener: () => void) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Re-renders whenever the text changes with the time. */
export function useTicking(textAt: (nowMs: number) => string): string {
  return useSyncExternalStore(subscribe, () => textAt(nowMs));
}
