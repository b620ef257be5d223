/** Limits how long a caller waits for a result. */
import { formatDuration, raceDeadline } from '@windlass/base';
import { WindlassError } from '@windlass/errors';

/**
 * Returns the result of the work, or rejects with `deadline` on timeout. The work itself continues.
 * To stop it, pass a function, and use its signal.
 *
 * @param work a promise, or a function that gets a signal which aborts at the deadline
 * @param deadlineMs whole milliseconds, more than 0
 * @param what name of the work in the error: `the PostgreSQL ping`
 */
export async function withDeadline<Value>(
  work: Promise<Value> | ((signal: AbortSignal) => Promise<Value>),
  deadlineMs: number,
  what: string,
): Promise<Value> {
  const controller = new AbortController();
  const started = typeof work === 'function' ? work(controller.signal) : work;
  return raceDeadline(started, deadlineMs, () => {
    const detail = `${what} timed out after ${formatDuration(deadlineMs)}`;
    const error = new WindlassError('deadline', detail);
    controller.abort(error);
    throw error;
  });
}
