/** Files that only their owner may read or change, and that several commands use at once. */
import { existsSync, mkdirSync, realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Failure, getRootMessage } from '../failure.ts';

/** 30 s: longer than a request to the provider, plus the 10 s after which a dead holder's lock ends. */
const retries = { retries: 300, minTimeout: 100, factor: 1 };

/** As ssh does for its config file. @throws Failure if another user could have written the file */
export function assertPrivate(file: string): void {
  const { uid, mode } = statSync(file);
  // Windows has no such modes.
  if (!process.getuid || ([0, process.getuid()].includes(uid) && (mode & 0o022) === 0)) return;
  const notes = [`Check its content, make sure that you own it, and run \`chmod 600 ${file}\`.`];
  throw new Failure('usage', `Other users can change ${file}, so it isn't used.`, { notes });
}

/** Atomic, with mode 0600. A symbolic link stays. */
export function writePrivate(file: string, text: string): void {
  const target = existsSync(file) ? realpathSync(file) : file;
  const draft = `${target}.${crypto.randomUUID()}`;
  writeFileSync(draft, text, { mode: 0o600, flush: true });
  renameSync(draft, target);
}

/** Creates the folder. The file needn't exist. */
export async function withLock<Value>(
  file: string,
  task: () => Value | Promise<Value>,
): Promise<Value> {
  const acquire = async () => {
    const { default: locks } = await import('proper-lockfile');
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    return locks.lock(file, { realpath: false, retries, onCompromised: () => undefined });
  };
  const release = await acquire().catch((error: unknown) => {
    throw new Failure('usage', `Cannot change ${file}: ${getRootMessage(error)}`);
  });
  try {
    return await task();
  } finally {
    // The lock is already gone if the machine has slept.
    await release().catch(() => undefined);
  }
}
