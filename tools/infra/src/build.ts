/** Compiles pinned programs with Go into a folder: `bin/`, and KWOK's `stages/` for Kubernetes. */
import { type ChildProcess, spawn } from 'node:child_process';
import {
  chmodSync,
  cpSync,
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
  type InfraPart,
  infraModuleDir,
  kwokStageDirs,
  linkerFlags,
  packagesOf,
} from '@windlass/testkit';
import { compilerEnvironment, compilerFlags } from '../go-flags.mjs';
import { createEstimate } from './estimate.ts';
import type { Progress } from './progress.ts';

export class BuildError extends Error {
  override readonly name = 'BuildError';
}

export type Build = {
  /** What is compiled, for messages. */
  readonly name: string;
  /** The folder of the go.mod that pins it. */
  readonly moduleDir: string;
  /** Go's build tags. */
  readonly tags?: readonly string[];
  /** Created by the build. */
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
};

/** The last lines of a failed build contain the reason. */
const errorLinesMax = 40;
/**
 * A first build downloads hundreds of modules, and Go gives up at the first interrupted download.
 * Another try only downloads the rest. With these delays, the network may fail for 15 s.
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
  options: Omit<Build, 'name' | 'moduleDir'>,
): Promise<void> {
  const build = { ...options, name: part, moduleDir: infraModuleDir };
  const ldflags = linkerFlags(readFileSync(join(infraModuleDir, 'go.mod'), 'utf8'));
  await compile(build, packagesOf(part), ldflags);
  if (part === 'kubernetes') await copyStages(build);
}

/**
 * Compiles Go packages into `bin/`. Each gets the names of its programs.
 *
 * @throws BuildError if Go is missing or a package doesn't compile
 */
export async function compile(
  build: Build,
  packages: ReadonlyMap<string, readonly string[]>,
  ldflags: string,
): Promise<void> {
  const { name: subject, progress } = build;
  await checkGo(build);
  const binDir = join(build.folder, 'bin');
  mkdirSync(binDir, { recursive: true });
  const estimate = createEstimate(await costsOf(build, [...packages.keys()]));
  for (const [goPackage, names] of packages) {
    const [only = subject, ...others] = names;
    const binary = others.length === 0 ? only : basename(goPackage);
    const output = ['-ldflags', ldflags, '-o', join(binDir, binary)];
    await runGo(build, ['build', '-v', ...flagsOf(build), ...output, goPackage], (line) => {
      estimate.begins(line);
      progress.show(`compiling ${subject}: ${estimate.describe()}`);
    });
    if (binary !== only) for (const name of names) symlinkSync(binary, join(binDir, name));
  }
}

function flagsOf({ tags }: Build): readonly string[] {
  return tags === undefined ? compilerFlags : [...compilerFlags, `-tags=${tags.join()}`];
}

/** The packages that must be compiled, with their relative cost. */
async function costsOf(build: Build, goPackages: readonly string[]): Promise<Map<string, number>> {
  build.progress.show('downloading sources');
  const format =
    '{{if .Stale}}{{.ImportPath}}\t{{len .Deps}}{{range .GoFiles}}\t{{$.Dir}}/{{.}}{{end}}{{end}}';
  const args = ['list', '-deps', ...flagsOf(build), '-f', format, ...goPackages];
  const listed = await runGo(build, args, (line) => {
    if (line.startsWith('go: downloading')) build.progress.show(line.slice('go: '.length));
  });
  const stale = listed.split('\n').filter((line) => line !== '');
  return new Map(
    stale.map((line) => {
      const [name = '', dependencies, ...files] = line.split('\t');
      const bytes = files.reduce((sum, file) => sum + sizeOf(file), 0);
      return [name, bytes + startBytes + dependencyBytes * Number(dependencies)];
    }),
  );
}

/** Generated files don't exist yet. */
function sizeOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}

/** KWOK's stages are needed at run time, when Go and its module cache may be gone. */
async function copyStages(build: Build): Promise<void> {
  const moduleDir = await sourceDir(build, 'sigs.k8s.io/kwok');
  for (const folder of kwokStageDirs) {
    const source = join(moduleDir, 'kustomize/stage', folder);
    const target = join(build.folder, 'stages', folder);
    const files = readdirSync(source).filter(
      (file) => file.endsWith('.yaml') && file !== 'kustomization.yaml',
    );
    if (files.length === 0) throw new BuildError(`kwok has no stages in ${folder} any more`);
    mkdirSync(target, { recursive: true });
    for (const file of files) {
      cpSync(join(source, file), join(target, file));
      // The module cache is read-only, and so are copies of its files.
      chmodSync(join(target, file), 0o644);
    }
  }
}

/** The folder of a module in the module cache. Its files are read-only. */
export async function sourceDir(build: Build, module: string): Promise<string> {
  return (await runGo(build, ['list', '-m', '-f', '{{.Dir}}', module], () => {})).trim();
}

/** This also downloads the Go version that go.mod requires. */
async function checkGo(build: Build): Promise<void> {
  try {
    await runGo(build, ['env', 'GOVERSION'], () => {});
  } catch (cause) {
    if (cause instanceof BuildError || build.signal?.aborted) throw cause;
    const goMod = readFileSync(join(build.moduleDir, 'go.mod'), 'utf8');
    const wanted = /^go (\S+)$/m.exec(goMod)?.[1] ?? '';
    throw new BuildError(
      [
        `Go ${wanted} or later is needed to build the servers of the local stack, but "go" can't`,
        `be run (${String(cause).split('\n')[0]}).`,
        'Install Go, or put the servers on the PATH and set WINDLASS_INFRA=path; see',
        'tools/infra/README.md.',
      ].join('\n'),
      { cause },
    );
  }
}

/**
 * Runs go in the module and returns its output. Each line of its stderr goes to `onLine`. Repeats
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
      build.progress.show('a download failed; trying again');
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
  giveWay(child);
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
  const code = await exitCodeOf(child);
  build.signal?.throwIfAborted();
  if (code === 0) return stdout;
  const ending = code === null ? 'was ended by a signal' : `ended with code ${code}`;
  throw new BuildError(`go ${args[0]} ${ending}:\n${lastLines.join('\n')}`);
}

/** Programs that the user runs in the meantime have priority over the compiler. */
function giveWay({ pid }: ChildProcess): void {
  if (pid !== undefined) setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL);
}

function exitCodeOf(child: ChildProcess): Promise<number | null> {
  return new Promise((resolve, reject) => {
    // After an abort, the caller checks its signal.
    child.once('error', (error) => (error.name === 'AbortError' ? resolve(null) : reject(error)));
    child.once('close', (code) => resolve(code));
  });
}
