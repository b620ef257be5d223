/**
 * Builds parts of the pinned programs if they are missing, once per machine and set of pins.
 *
 * A build uses a temporary folder next to the final one, which is renamed at the end. So the final
 * folder is either absent or complete. A lock prevents two builds of the same part. If the lock
 * fails, the first build to rename its folder wins, and the other one is discarded.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type InfraPart,
  infraDir,
  infraParts,
  locateServers,
  ownIdentity,
  packagesOf,
  releaseLock,
  ServersMissingError,
  takeLock,
} from '@windlass/testkit';
import { type Build, buildPart } from './build.ts';
import { createProgress, type Output } from './progress.ts';
import { markUsed, removeUnused } from './unused.ts';

export { BuildError } from './build.ts';

const lockPollMs = 500;

export type BuildOptions = {
  /** Where progress is shown. If nothing is missing, there is no output. */
  readonly output: Output;
  readonly env?: NodeJS.ProcessEnv;
  readonly signal?: AbortSignal;
};

/** @throws BuildError with instructions */
export async function ensureParts(
  parts: readonly InfraPart[],
  options: BuildOptions,
): Promise<void> {
  const env = options.env ?? process.env;
  const missing = parts.filter((part) => !isThere(part, env));
  for (const part of missing) await build(part, { ...options, env });
  const present = infraParts.map((part) => infraDir(part, env)).filter((each) => existsSync(each));
  if (present.length > 0) keepCacheSmall(present, options.output);
}

function keepCacheSmall(used: readonly string[], output: Output): void {
  const nowMs = Date.now();
  for (const folder of used) markUsed(folder, nowMs);
  for (const removed of removeUnused(used, nowMs)) {
    output.write(`removed ${removed}, which nothing has used for two weeks\n`);
  }
}

function isThere(part: InfraPart, env: NodeJS.ProcessEnv): boolean {
  const { path } = locateServers(env);
  try {
    for (const names of packagesOf(part).values()) names.forEach(path);
    return true;
  } catch (error) {
    if (env['WINDLASS_INFRA'] !== 'path' && error instanceof ServersMissingError) return false;
    throw error;
  }
}

type BuildContext = BuildOptions & { readonly env: NodeJS.ProcessEnv };

function build(part: InfraPart, options: BuildContext): Promise<void> {
  return buildOnce(infraDir(part, options.env), part, options, (into) => buildPart(part, into));
}

/** Fills a folder of the cache, unless another build has done it in the meantime. */
export async function buildOnce(
  folder: string,
  name: string,
  options: BuildContext,
  fill: (into: Omit<Build, 'name' | 'moduleDir'>) => Promise<void>,
): Promise<void> {
  mkdirSync(dirname(folder), { recursive: true });
  const progress = createProgress(options.output);
  const [lockFile, own] = [`${folder}.lock`, ownIdentity()];
  for (let holder = takeLock(lockFile, own); holder !== null; holder = takeLock(lockFile, own)) {
    progress.show(`waiting for process ${holder.pid}, which prepares ${name}`);
    await sleep(lockPollMs, undefined, { signal: options.signal });
  }
  try {
    if (existsSync(folder)) return;
    const startedMs = performance.now();
    await buildInto(folder, (building) =>
      fill({ folder: building, env: options.env, progress, signal: options.signal }),
    );
    progress.clear();
    const seconds = Math.round((performance.now() - startedMs) / 1_000);
    options.output.write(`compiled ${name} in ${seconds} s\n`);
  } finally {
    progress.clear();
    releaseLock(lockFile, own);
  }
}

async function buildInto(folder: string, fill: (building: string) => Promise<void>): Promise<void> {
  removeUnfinished(folder);
  const building = `${folder}.building-${process.pid}`;
  try {
    await fill(building);
    if (!existsSync(folder)) renameSync(building, folder);
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
}

/** Deletes what interrupted builds left behind. Only call it while holding the lock. */
function removeUnfinished(folder: string): void {
  const prefix = `${basename(folder)}.building-`;
  for (const name of readdirSync(dirname(folder)).filter((each) => each.startsWith(prefix))) {
    rmSync(join(dirname(folder), name), { recursive: true, force: true });
  }
}
