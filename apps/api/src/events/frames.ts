/** Server-sent events as text (WHATWG HTML, section 9.2). */
import type { ActivityRecord } from '@windlass/team-store';

/** How long a client waits before it reconnects. */
const reconnectMs = 1_000;

/** A comment, so that proxies don't close an idle stream. */
export const heartbeatFrame = ': keep-alive\n\n';

/** The first frame, with the position from which a client can resume even if no event follows. */
export function readyFrame(position: string): string {
  return `retry: ${reconnectMs}\nid: ${position}\nevent: ready\ndata: {}\n\n`;
}

/**
 * Events were lost: the client should read its data again.
 * @param lastEventId the requested position, which is older than the stored events; null: the
 *   stream was live
 */
export function gapFrame(lastEventId: string | null): string {
  return `event: gap\ndata: ${JSON.stringify({ lastEventId })}\n\n`;
}

export function activityFrame(record: ActivityRecord): string {
  // JSON has line breaks only in strings, where they are escaped, so one data line is enough.
  const data = JSON.stringify({
    type: record.type,
    identifier: record.identifier,
    requestId: record.request,
    at: record.at.toISOString(),
    data: record.data,
  });
  return `id: ${record.id}\nevent: ${record.type}\ndata: ${data}\n\n`;
}
