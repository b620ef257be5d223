/** Compiles pinned programs with Go into a folder: `bin/`, and the YAML files that they need. */
import { type ChildProcess, spawn } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { constants, setPriority } from 'node:os';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type GoSource,
  type InfraPart,
  infraDir,
  infraModuleDir,
  linkerFlags,
  listPrograms,
  pinnedParts,
} from '@windlass/testkit';
import { compilerEnvironment, compilerFlags, quickCompilerFlags } from '../go-flags.mjs';
import { createEstimate } from './estimate.ts';
import type { Progress } from './progress.ts';

export class BuildError extends Error {
  override readonly name = 'BuildError';
}

export type BuildContext = {
  readonly env: NodeJS.ProcessEnv;
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
};

type Build = BuildContext & {
  /** The folder of the go.mod that pins it. */
  readonly moduleDir: string;
  /** For `go build` and `go list`. */
  readonly flags: readonly string[];
};

/** The last lines of a failed build contain the reason. */
const errorLinesMax = 40;
/**
 * A first build downloads hundreds of modules, and Go gives up at the first interrupted download.
 * A retry only downloads the rest. With these delays, the network may fail for 15 s.
 */
const retryDelaysMs = [1_000, 2_000, 4_000, 8_000];
/** Go names the address in each error of a download. */
const downloadError = /https?:\/\//;
/**
 * The cost of a package in addition to its own source code, in bytes of source code: for starting
 * the compiler, and for reading each dependency. Fitted to the CPU time of all Kubernetes packages.
 */
const startBytes = 7_000;
const dependencyBytes = 220;

/** @throws BuildError if Go is missing or a package doesn't compile */
export async function buildPart(
  part: InfraPart,
  folder: string,
  context: BuildContext,
): Promise<void> {
  const { go } = pinnedParts[part];
  if (go === undefined) throw new Error(`${part} can't be compiled`);
  const moduleDir = join(infraModuleDir, go.ownModule ?? '');
  const build = { ...context, moduleDir, flags: chooseFlags(part, context.env) };
  await checkGo(build);
  const packages = [...new Set(go.packages)];
  const estimate = createEstimate(await estimateCosts(build, packages));
  const binDir = join(folder, 'bin');
  mkdirSync(binDir, { recursive: true });
  const goMod = readFileSync(join(moduleDir, 'go.mod'), 'utf8');
  const ldflags = go.ownModule === undefined ? linkerFlags(goMod) : '-s -w';
  const args = ['build', '-v', ...build.flags, '-ldflags', ldflags, '-o', binDir, ...packages];
  await runGo(build, args, (line) => {
    estimate.begins(line);
    build.progress.show(`Compiling ${part}: ${estimate.describe()}`);
  });
  for (const [index, name] of listPrograms(part).entries()) {
    // Go names a binary after its package, without the major version.
    const binary = basename(go.packages[index]?.replace(/\/v\d+$/, '') ?? name);
    if (binary !== name) symlinkSync(binary, join(binDir, name));
  }
  if (go.yaml !== undefined) await copyYaml(build, go.yaml, folder);
}

/** If Kubernetes was compiled, Go's cache has most of KWOK's packages, but only with its flags. */
function chooseFlags(part: InfraPart, env: NodeJS.ProcessEnv): readonly string[] {
  const isQuick = part === 'kwok' && !existsSync(infraDir('kubernetes', env));
  return isQuick ? quickCompilerFlags : compilerFlags;
}

/** The packages that must be compiled, with their relative cost. */
async function estimateCosts(
  build: Build,
  goPackages: readonly string[],
): Promise<Map<string, number>> {
  build.progress.show('Downloading sources');
  const format =
    '{{if .Stale}}{{.ImportPath}}\t{{len .Deps}}{{range .GoFiles}}\t{{$.Dir}}/{{.}}{{end}}{{end}}';
  const args = ['list', '-deps', ...build.flags, '-f', format, ...goPackages];
  const listed = await runGo(build, args, (line) => {
    if (line.startsWith('go: downloading')) build.progress.show(line.slice('go: '.length));
  });
  const stale = listed.split('\n').filter((line) => line !== '');
  return new Map(
    stale.map((line) => {
      const [name = '', dependencies, ...files] = line.split('\t');
      const bytes = files.reduce((sum, file) => sum + getFileSize(file), 0);
      return [name, bytes + startBytes + dependencyBytes * Number(dependencies)];
    }),
  );
}

/** Generated files don't exist yet. */
function getFileSize(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}

/** These files are needed at run time, when Go and its module cache may be gone. */
async function copyYaml(
  build: Build,
  { module, folders }: NonNullable<GoSource['yaml']>,
  into: string,
): Promise<void> {
  const sources = await runGo(build, ['list', '-m', '-f', '{{.Dir}}', module], () => {});
  for (const [name, folder] of Object.entries(folders)) {
    const source = join(sources.trim(), folder);
    const target = join(into, name);
    const files = readdirSync(source).filter(
      (file) => file.endsWith('.yaml') && file !== 'kustomization.yaml',
    );
    if (files.length === 0) throw new BuildError(`${module} has no YAML in ${folder} any more`);
    mkdirSync(target, { recursive: true });
    for (const file of files) {
      cpSync(join(source, file), join(target, file));
      // The module cache is read-only, and so are copies of its files.
      chmodSync(join(target, file), 0o644);
    }
  }
}

/** This also downloads the Go version that go.mod requires. */
async function checkGo(build: Build): Promise<void> {
  try {
    await runGo(build, ['env', 'GOVERSION'], () => {});
  } catch (cause) {
    if (cause instanceof BuildError || build.signal?.aborted) throw cause;
    const goMod = readFileSync(join(build.moduleDir, 'go.mod'), 'utf8');
    const goVersion = /^go (\S+)$/m.exec(goMod)?.[1] ?? '';
    throw new BuildError(
      [
        `Go ${goVersion} or later is needed to build the servers of the local stack, but "go" can't`,
        `be run (${String(cause).split('\n')[0]}).`,
        'Install Go, or put the servers on the PATH and set WINDLASS_INFRA=path; see',
        'tools/infra/README.md.',
      ].join('\n'),
      { cause },
    );
  }
}

/**
 * Runs go in the module and returns its output. Each line of its stderr goes to `onLine`. Retries
 * the command if a download fails.
 */
async function runGo(
  build: Build,
  args: readonly string[],
  onLine: (line: string) => void,
): Promise<string> {
  for (const delayMs of retryDelaysMs) {
    try {
      return await runGoOnce(build, args, onLine);
    } catch (error) {
      if (!(error instanceof BuildError && downloadError.test(error.message))) throw error;
      build.progress.show('A download failed. Retrying.');
      await sleep(delayMs, undefined, { signal: build.signal }).catch(() => {});
      build.signal?.throwIfAborted();
    }
  }
  return runGoOnce(build, args, onLine);
}

async function runGoOnce(
  build: Build,
  args: readonly string[],
  onLine: (line: string) => void,
): Promise<string> {
  const child = spawn('go', args, {
    cwd: build.moduleDir,
    env: { ...compilerEnvironment, ...build.env },
    stdio: ['ignore', 'pipe', 'pipe'],
    ...(build.signal ? { signal: build.signal } : {}),
  });
  lowerPriority(child);
  const lastLines: string[] = [];
  createInterface({ input: child.stderr }).on('line', (line) => {
    onLine(line);
    lastLines.push(line);
    if (lastLines.length > errorLinesMax) lastLines.shift();
  });
  let stdout = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
  });
  const code = await waitForExit(child);
  build.signal?.throwIfAborted();
  if (code === 0) return stdout;
  const outcome = code === null ? 'was killed by a signal' : `exited with code ${code}`;
  throw new BuildError(`go ${args[0]} ${outcome}:\n${lastLines.join('\n')}`);
}

/** Programs that the user runs in the meantime have priority over the compiler. */
function lowerPriority({ pid }: ChildProcess): void {
  if (pid !== undefined) setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL);
}

function waitForExit(child: ChildProcess): Promise<number | null> {
  return new Promise((resolve, reject) => {
    // After an abort, the caller checks its signal.
    child.once('error', (error) => (error.name === 'AbortError' ? resolve(null) : reject(error)));
    child.once('close', (code) => resolve(code));
  });
}
