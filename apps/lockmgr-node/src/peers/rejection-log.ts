/** Rate-limits the logging of rejected callers. */
import type { Log } from '@windlass/telemetry';

/** Logs at most one line per interval, with the number of rejections since the last one. */
export function createRejectionLog(
  log: Log,
  message: 'operator_refused' | 'peer_refused',
  intervalMs: number,
  monotonicMs: () => number,
): (fields: Readonly<Record<string, unknown>>) => void {
  let rejectedCount = 0;
  let logAfterMs = Number.NEGATIVE_INFINITY;
  return (fields) => {
    rejectedCount += 1;
    const nowMs = monotonicMs();
    if (nowMs < logAfterMs) return;
    logAfterMs = nowMs + intervalMs;
    log.warn(message, { ...fields, refused: rejectedCount });
    rejectedCount = 0;
  };
}
