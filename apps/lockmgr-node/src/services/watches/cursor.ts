/**
 * What one stream has sent so far. A change only marks the cursor, which costs almost nothing. The
 * response is built later, when the client can take it, so a slow client needs no buffer.
 */
export type Cursor<Response> = {
  /** True if next() has work to do. */
  readonly isDue: boolean;
  /** Does a limited amount of work. Returns null if that work yields nothing to send. */
  readonly next: () => Response | null;
  /** The entry with this index may have an event for a key with the stream's prefix. */
  readonly onEntry: (index: number) => void;
  /** A snapshot has replaced the state of this node, without events. */
  readonly onSnapshot: () => void;
  /** The client needs a response, even if nothing has changed. */
  readonly onHeartbeat: () => void;
};
