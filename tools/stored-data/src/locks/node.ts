/** Restarts a lock node of any version from a saved folder, and reads what its clients see. */
import { globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { createLockClient } from '@windlass/lock-client';
import { stableLeaderEnv, startLockmgr } from '@windlass/testkit';
import { type Json, toJson } from '../fixtures.ts';

const suffix = '.br';
/** The highest quality would take a minute. */
const quickly = { params: { [constants.BROTLI_PARAM_QUALITY]: 5 } };

/** A segment of the log has 64 MiB from the start, almost all of which are zeros. */
export function compressFolder(from: string, to: string): void {
  copyFiles(from, (name, bytes) => [join(to, name + suffix), brotliCompressSync(bytes, quickly)]);
}

/** @param program by default, today's node */
export async function readSavedNode(saved: string, work: string, program?: string): Promise<Json> {
  const data = join(work, 'lockmgr-0/data');
  copyFiles(saved, (name, bytes) => [
    join(data, name.slice(0, -suffix.length)),
    brotliDecompressSync(bytes),
  ]);
  const options = { nodes: 1, dataDir: work, env: stableLeaderEnv, ...(program && { program }) };
  await using cluster = await startLockmgr(options);
  await using client = createLockClient({ addresses: cluster.addresses });
  const pages = await Array.fromAsync(client.list());
  const { token: nextToken } = await client.acquire('next');
  await client.forceRelease('in-snapshot', { reason: 'The first waiter must get it.' });
  const { lock: afterRelease } = await client.get('in-snapshot');
  return toJson({ locks: pages.flatMap(({ locks }) => locks), nextToken, afterRelease });
}

function copyFiles(from: string, convert: (name: string, bytes: Buffer) => [string, Buffer]): void {
  for (const name of globSync('**', { cwd: from })) {
    if (!statSync(join(from, name)).isFile()) continue;
    const [path, bytes] = convert(name, readFileSync(join(from, name)));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, bytes);
  }
}
