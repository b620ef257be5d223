/**
 * Gets the pinned programs, once per machine and set of pins: from conda-forge if possible, and
 * otherwise with the Go compiler.
 *
 * A build uses a temporary folder next to the final one, which is renamed at the end. So the final
 * folder is either absent or complete. A lock prevents two processes from filling the same folder.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  condaPrefix,
  type InfraPart,
  infraDir,
  infraParts,
  listPrograms,
  locateServers,
  optionalParts,
  ownIdentity,
  pinnedParts,
  releaseLock,
  takeLock,
} from '@windlass/testkit';
import { type BuildContext, buildPart } from './build.ts';
import { describeFasterStart, install, shouldInstall } from './conda.ts';
import { createProgress, type Output } from './progress.ts';
import { markUsed, removeUnused } from './unused.ts';

export type BuildOptions = {
  /** Where progress is shown. If nothing is missing, there is no output. */
  readonly output: Output;
  readonly env?: NodeJS.ProcessEnv;
  readonly signal?: AbortSignal;
};

const lockPollMs = 500;

/** @throws BuildError or ServersMissingError with instructions */
export async function ensureParts(
  parts: readonly InfraPart[],
  { output, env = process.env, signal }: BuildOptions,
): Promise<void> {
  const context = { env, signal, progress: createProgress(output) };
  const print = (line: string) => {
    context.progress.clear();
    output.write(`${line}\n`);
  };
  const servers = locateServers(env);
  let hint: string | null = null;
  for (const part of parts) {
    const { conda, go } = pinnedParts[part];
    if (conda !== undefined && shouldInstall(conda, env)) {
      await withLock(condaPrefix(conda, env), context, async () => {
        if (!shouldInstall(conda, env)) return;
        context.progress.show('Installing programs from conda-forge');
        print(await install(conda, context));
      });
    }
    const mayCompile = env['WINDLASS_INFRA'] !== 'path' || optionalParts.includes(part);
    if (go !== undefined && mayCompile && !servers.has(part)) {
      if (conda !== undefined && hint === null) {
        hint = describeFasterStart(conda, env);
        if (hint !== null) print(hint);
      }
      await withLock(infraDir(part, env), context, async () => {
        if (!servers.has(part)) print(await build(part, context));
      });
    }
    // Throws with instructions if one is still missing.
    for (const name of listPrograms(part)) servers.path(name);
  }
  keepCacheSmall(env, output);
}

function keepCacheSmall(env: NodeJS.ProcessEnv, output: Output): void {
  const used = infraParts
    .flatMap((part) => {
      const { conda } = pinnedParts[part];
      return [infraDir(part, env), ...(conda === undefined ? [] : [condaPrefix(conda, env)])];
    })
    .filter((folder) => existsSync(folder));
  if (used.length === 0) return;
  const nowMs = Date.now();
  for (const folder of used) markUsed(folder, nowMs);
  for (const removed of removeUnused(used, nowMs)) {
    output.write(`Removed ${removed} (unused for two weeks)\n`);
  }
}

/** Waits as long as another live process holds the lock of the folder. */
async function withLock(
  folder: string,
  { progress, signal }: BuildContext,
  work: () => Promise<void>,
): Promise<void> {
  mkdirSync(dirname(folder), { recursive: true });
  const [file, own] = [`${folder}.lock`, ownIdentity()];
  try {
    for (let holder = takeLock(file, own); holder !== null; holder = takeLock(file, own)) {
      progress.show(`Waiting for process ${holder.pid}, which is preparing ${basename(folder)}`);
      await sleep(lockPollMs, undefined, { signal });
    }
  } finally {
    progress.clear();
  }
  try {
    await work();
  } finally {
    progress.clear();
    releaseLock(file, own);
  }
}

/** Returns the line for the user. */
async function build(part: InfraPart, context: BuildContext): Promise<string> {
  const startedMs = performance.now();
  const folder = infraDir(part, context.env);
  removeUnfinished(folder);
  const building = `${folder}.building-${process.pid}`;
  try {
    await buildPart(part, building, context);
    if (!existsSync(folder)) renameSync(building, folder);
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
  return `Compiled ${part} in ${Math.round((performance.now() - startedMs) / 1_000)} s`;
}

/** Deletes what interrupted builds left behind. Only call it while holding the lock. */
function removeUnfinished(folder: string): void {
  const prefix = `${basename(folder)}.building-`;
  for (const name of readdirSync(dirname(folder)).filter((each) => each.startsWith(prefix))) {
    rmSync(join(dirname(folder), name), { recursive: true, force: true });
  }
}
