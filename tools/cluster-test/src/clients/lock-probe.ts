/** Tries each kind of access to one key. Arguments: the address, the key, and a token file, if any. */
import { setTimeout as sleep } from 'node:timers/promises';
import { createLockClient, LockError } from '@windlass/lock-client';

/** `ok`, or the code of the error. */
export type LockProbe = Readonly<Record<'take' | 'get' | 'list' | 'observe' | 'watch', string>>;

const waitMs = 20_000;
const pauseMs = 200;

const [address = '', key = '', tokenFile] = process.argv.slice(2);
const locks = createLockClient({ addresses: [address], ...(tokenFile && { tokenFile }) });
const signal = AbortSignal.timeout(waitMs);
const take = () => attempt(locks.withLock(key, async () => undefined, { waitMs }));

console.log('started');
const probe: LockProbe = {
  take: await take(),
  get: await attempt(locks.get(key)),
  list: await attempt(readFirst(locks.list({ prefix: key }))),
  observe: await attempt(readFirst(locks.observe(key, { signal }))),
  watch: await watch(),
};
await locks.close();
console.log(JSON.stringify(probe));

/** Causes events until the watch has reported one, or has failed. */
async function watch(): Promise<string> {
  const watching = attempt(readFirst(locks.watch({ prefix: key, signal })));
  while ((await Promise.race([watching, sleep(pauseMs, null)])) === null) await take();
  return watching;
}

async function readFirst(items: AsyncIterable<object>): Promise<unknown> {
  for await (const item of items) {
    const isStale = 'kind' in item && item.kind === 'stale';
    if (!isStale) return item;
  }
  throw new Error(`no item within ${waitMs} ms`);
}

function attempt(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => 'ok',
    (error: unknown) => (error instanceof LockError ? error.code : String(error)),
  );
}
