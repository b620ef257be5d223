/** Reads the files that the user names. `-` is stdin. */
import { createReadStream } from 'node:fs';
import { decodeText, formatBytes } from '@windlass/base';
import { Failure, getRootMessage } from '../failure.ts';
import type { Session } from '../session.ts';

/** The largest body that the API accepts. */
const BYTES_MAX = 4 * 1_024 * 1_024;

export function formatFile(file: string): string {
  return file === '-' ? 'stdin' : file;
}

/** Stops reading at the limit, because a pipe or a device may never end. */
export async function readBytes({ io }: Pick<Session, 'io'>, file: string): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    const stream: AsyncIterable<Buffer> = file === '-' ? io.streams.stdin : createReadStream(file);
    for await (const chunk of stream) {
      bytes += chunk.length;
      if (bytes > BYTES_MAX) throw new Error(`it is larger than ${formatBytes(BYTES_MAX)}.`);
      chunks.push(chunk);
    }
  } catch (error) {
    throw new Failure('usage', `Cannot read ${formatFile(file)}: ${getRootMessage(error)}`);
  }
  return Buffer.concat(chunks);
}

export async function readText(session: Pick<Session, 'io'>, file: string): Promise<string> {
  const bytes = await readBytes(session, file);
  try {
    return decodeText(bytes, { fatal: true });
  } catch {
    throw new Failure('usage', `Cannot read ${formatFile(file)}: save it as UTF-8 or UTF-16.`);
  }
}
