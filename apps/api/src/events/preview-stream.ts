/** Keeps the events of a namespace's next preview out of the stream of an earlier one. */
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { accessCheckMs } from '../common/cluster/supervise.ts';
import { heartbeatFrame } from './frames.ts';

/**
 * Passes on the frames of `source` until the preview is closed, and then ends. It checks the preview
 * after it has read frames, and before it sends them. So each event that it sends is older than
 * the closing. The frames that arrive during one check share the next one.
 *
 * @param isClosed if it fails, the stream ends too, and the client resumes it
 */
export function endWithPreview(source: PassThrough, isClosed: () => Promise<boolean>): PassThrough {
  const output = new PassThrough();
  // Each frame causes a check, so this also ends a stream without events.
  const heartbeat = setInterval(() => {
    if (source.writable && !source.writableNeedDrain) source.write(heartbeatFrame);
  }, accessCheckMs);
  output.once('close', () => {
    clearInterval(heartbeat);
    source.destroy();
  });
  async function* readWhileOpen() {
    for await (const frames of source) {
      const mustEnd = await isClosed().catch(() => true);
      if (mustEnd) return;
      yield frames;
    }
  }
  // It only fails if one of the streams was destroyed, and then closes both.
  pipeline(readWhileOpen, output).catch(() => undefined);
  return output;
}
