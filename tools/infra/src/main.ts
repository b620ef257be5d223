/**
 * Builds the pinned programs if they are missing: node tools/infra/src/main.ts
 *
 *   (nothing)      builds what `make test` needs: all parts, and promtool
 *   PART…          builds these parts (nats, kubernetes, grpcurl, helm, helm3)
 *   cloudnative-pg builds the CloudNativePG operator, which is not one of the parts
 *   path PROGRAM   builds the part of a program, and prints the program's path; for tools/bin
 */
import {
  infraParts,
  isProgram,
  locateServers,
  partOf,
  programNames,
  ServersMissingError,
} from '@windlass/testkit';
import { ensureCloudNativePg } from './cloudnative-pg.ts';
import { BuildError, ensureParts } from './ensure.ts';
import { ensurePromtool } from './promtool.ts';

/** Exit code for an invalid command line. */
const exitUsage = 2;

const interrupted = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.once(signal, () => interrupted.abort(new BuildError(`interrupted by ${signal}`)));
}
const options = { output: process.stderr, signal: interrupted.signal };
try {
  process.exitCode = await run(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof BuildError || error instanceof ServersMissingError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}

async function run(words: readonly string[]): Promise<number> {
  if (words[0] === 'path') return printPath(words.slice(1));
  if (words[0] === 'cloudnative-pg' && words.length === 1) {
    await ensureCloudNativePg(options);
    return 0;
  }
  const parts = infraParts.filter((part) => words.length === 0 || words.includes(part));
  if (words.length > parts.length) {
    return usage(`[path PROGRAM | cloudnative-pg | PART…]; parts: ${infraParts.join(', ')}`);
  }
  await ensureParts(parts, options);
  if (words.length === 0) await ensurePromtool(options);
  return 0;
}

async function printPath([name = '', ...more]: readonly string[]): Promise<number> {
  if (name === 'promtool' && more.length === 0) {
    process.stdout.write(`${await ensurePromtool(options)}\n`);
    return 0;
  }
  if (!isProgram(name) || more.length > 0) {
    return usage(`path PROGRAM; programs: ${programNames.join(', ')}, promtool`);
  }
  await ensureParts([partOf(name)], options);
  process.stdout.write(`${locateServers().path(name)}\n`);
  return 0;
}

function usage(text: string): number {
  process.stderr.write(`usage: node tools/infra/src/main.ts ${text}\n`);
  return exitUsage;
}
