/**
 * Builds the examples in other languages, in the user's cache folder. They are only built again if
 * their sources change. Missing tools (Go, Python, their packages) are reported differently from
 * examples that don't build.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { cacheDir, locateServers } from '@windlass/testkit';

/** On two free cores, gRPC takes a minute to compile. Packages are downloaded, too. */
const buildDeadlineMs = 600_000;
const runDeadlineMs = 90_000;

const root = fileURLToPath(new URL('../../../../../', import.meta.url));
const packageFolder = fileURLToPath(new URL('../../', import.meta.url));
const examplesFolder = join(packageFolder, 'examples');
const protoFolder = join(root, 'proto');
const protoFile = 'windlass/lock/v1/lock.proto';

/** The same flags as for the pinned servers, so Go's own packages are already in the cache. */
const goFlags = '-gcflags=all=-dwarf=false';

/** The machine lacks a tool that isn't part of this repository. The message names it. */
export class ToolsMissingError extends Error {
  override readonly name = 'ToolsMissingError';
}

/** A command that runs an example. The address of a node is added as the last argument. */
export type ExampleProgram = {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
};

export function start({ args, command, env }: ExampleProgram, address: string) {
  const options = { env: { ...process.env, ...env }, timeout: runDeadlineMs };
  return promisify(execFile)(command, [...args, address], options);
}

export async function run(program: ExampleProgram, address: string): Promise<string> {
  return (await start(program, address)).stdout;
}

export function typescriptExample(): ExampleProgram {
  return { command: process.execPath, args: [join(examplesFolder, 'typescript', 'locks.ts')] };
}

export function grpcurlExample(): ExampleProgram {
  const folder = dirname(locateServers().path('grpcurl'));
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  return { command: join(examplesFolder, 'grpcurl', 'locks.sh'), args: [], env };
}

/** @throws ToolsMissingError */
export async function goExample(): Promise<ExampleProgram> {
  const folder = await built('go', async (target) => {
    await fetchTool('go', ['mod', 'download'], target, {});
    await checkGeneratedGo(join(target, 'fresh'));
    await execute('go', ['vet', '.'], target, { GOFLAGS: goFlags });
    await execute('go', ['build', '-o', 'locks', '.'], target, { GOFLAGS: goFlags });
  });
  return { command: join(folder, 'locks'), args: [] };
}

/** The generated code is committed, so that users need no protoc. */
async function checkGeneratedGo(output: string): Promise<void> {
  const buf = join(root, 'node_modules', '.bin', 'buf');
  await execute(buf, ['generate', '--output', output], packageFolder, { GOFLAGS: goFlags });
  const generated = join('examples', 'go', 'gen');
  const fresh = await fingerprint(join(output, generated));
  if (fresh === (await fingerprint(join(packageFolder, generated)))) return;
  const fix = 'run `npm run generate --workspace @windlass/lock-client`';
  throw new Error(`${generated} is out of date: ${fix}`);
}

/** @throws ToolsMissingError */
export async function pythonExample(): Promise<ExampleProgram> {
  const folder = await built('python', async (target) => {
    await fetchTool('python3', ['-m', 'venv', 'environment'], target, {});
    const python = join(target, 'environment', 'bin', 'python');
    const install = ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check'];
    await fetchTool(python, [...install, '-r', 'requirements.txt'], target, {});
    const outputs = ['--python_out=.', '--grpc_python_out=.'];
    const protoc = ['-m', 'grpc_tools.protoc', `-I${protoFolder}`, protoFile, ...outputs];
    await execute(python, protoc, target, {});
  });
  return {
    command: join(folder, 'environment', 'bin', 'python'),
    args: [join(folder, 'locks.py')],
    env: { PYTHONPATH: folder },
  };
}

/** Returns the folder of an example that was built from the current sources. */
async function built(
  language: 'go' | 'python',
  build: (target: string) => Promise<void>,
): Promise<string> {
  const source = join(examplesFolder, language);
  const cache = join(cacheDir(), 'lock-examples');
  const name = `${language}-${await fingerprint(source)}`;
  const finished = join(cache, name);
  if (await exists(finished)) return finished;
  await mkdir(cache, { recursive: true });
  const target = await mkdtemp(join(cache, `.${language}-`));
  try {
    await cp(source, target, { recursive: true });
    await build(target);
    await discardOlder(cache, language);
    await rename(target, finished);
  } catch (error) {
    await rm(target, { recursive: true, force: true });
    // Another run was faster.
    if (await exists(finished)) return finished;
    throw error;
  }
  return finished;
}

async function fingerprint(source: string): Promise<string> {
  const hash = createHash('sha256').update(await readFile(join(protoFolder, protoFile)));
  hash.update(await readFile(fileURLToPath(import.meta.url)));
  for (const name of (await readdir(source, { recursive: true })).toSorted()) {
    const path = join(source, name);
    if ((await stat(path)).isFile()) hash.update(name).update(await readFile(path));
  }
  return hash.digest('hex').slice(0, 16);
}

async function discardOlder(cache: string, language: string): Promise<void> {
  const older = (await readdir(cache)).filter((name) => name.startsWith(`${language}-`));
  for (const name of older) await rm(join(cache, name), { recursive: true, force: true });
}

async function exists(path: string): Promise<boolean> {
  return (await stat(path).catch(() => null)) !== null;
}

/** Failures count as missing tools: the program doesn't exist, or packages can't be downloaded. */
async function fetchTool(
  command: string,
  args: readonly string[],
  folder: string,
  env: Readonly<Record<string, string>>,
): Promise<void> {
  try {
    await execute(command, args, folder, env);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new ToolsMissingError(`${command} ${args[0] ?? ''}: ${reason.slice(0, 500)}`, {
      cause: error,
    });
  }
}

async function execute(
  command: string,
  args: readonly string[],
  cwd: string,
  env: Readonly<Record<string, string>>,
): Promise<void> {
  const options = { cwd, env: { ...process.env, ...env }, timeout: buildDeadlineMs };
  await promisify(execFile)(command, [...args], options);
}
