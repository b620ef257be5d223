/** Reads the files that the user names. `-` is stdin. */
import { readFile } from 'node:fs/promises';
import { decodeText } from '@windlass/base';
import { Failure, getRootMessage } from '../failure.ts';
import type { Session } from '../session.ts';

export function formatFile(file: string): string {
  return file === '-' ? 'stdin' : file;
}

export function readBytes({ io }: Session, file: string): Promise<Uint8Array> {
  return (file === '-' ? io.readStdin() : readFile(file)).catch((error: unknown) => {
    throw new Failure('usage', `Cannot read ${formatFile(file)}: ${getRootMessage(error)}`);
  });
}

export async function readText(session: Session, file: string): Promise<string> {
  const bytes = await readBytes(session, file);
  try {
    return decodeText(bytes, { fatal: true });
  } catch {
    throw new Failure('usage', `Cannot read ${formatFile(file)}: save it as UTF-8 or UTF-16.`);
  }
}
