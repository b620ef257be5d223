/**
 * Builds the examples in other languages, in the user's cache folder. They are only built again if
 * their inputs change.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cp,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { required } from '@windlass/base';
import { cacheDir, locateServers, readExamples, runExample } from '@windlass/testkit';

/** On two free cores, gRPC takes a minute to compile. Packages are downloaded, too. */
const buildDeadlineMs = 600_000;
const runDeadlineMs = 90_000;

const root = fileURLToPath(new URL('../../../../../', import.meta.url));
const packageFolder = fileURLToPath(new URL('../../', import.meta.url));
const examplesFolder = join(packageFolder, 'examples');
const protoFolder = join(root, 'proto');
const protoFile = 'windlass/lock/v1/lock.proto';

/**
 * The same flags as for the pinned servers, so Go's own packages are already in the cache. So is
 * gRPC, as long as the example's go.mod has the same versions as that of tools/infra.
 */
const goFlags = '-gcflags=all=-dwarf=false';

/** For short runs, the optimizing compiler and the parallel collector only cost CPU time. */
const jvmFlags = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'];

/** What the builds depend on, besides an example's own folder. */
const sharedInputs = [
  fileURLToPath(import.meta.url),
  join(protoFolder, protoFile),
  join(protoFolder, 'buf.yaml'),
  join(packageFolder, 'buf.gen.yaml'),
];

/** A command that runs an example. The address of a node is added as the last argument. */
export type ExampleProgram = {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
};

export function start({ args, command, env }: ExampleProgram, ...more: readonly string[]) {
  const options = { env: { ...process.env, ...env }, timeout: runDeadlineMs };
  return promisify(execFile)(command, [...args, ...more], options);
}

export async function run(program: ExampleProgram, ...more: readonly string[]): Promise<string> {
  return (await start(program, ...more)).stdout;
}

export function typescriptExample(): ExampleProgram {
  return { command: process.execPath, args: [join(examplesFolder, 'typescript', 'locks.ts')] };
}

export function grpcurlExample(): ExampleProgram {
  const folder = dirname(locateServers().path('grpcurl'));
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  return { command: join(examplesFolder, 'grpcurl', 'locks.sh'), args: [], env };
}

export async function goExample(): Promise<ExampleProgram> {
  const folder = await built('go', async (target) => {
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

export async function pythonExample(): Promise<ExampleProgram> {
  const folder = await built('python', async (target) => {
    await execute('python3', ['-m', 'venv', 'environment'], target, {});
    const python = join(target, 'environment', 'bin', 'python');
    const install = ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check'];
    await execute(python, [...install, '-r', 'requirements.txt'], target, {});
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

export async function javaExample(): Promise<ExampleProgram> {
  const folder = await built('java', async (target) => {
    const compile = ['--batch-mode', '--quiet', 'compile', `-Dproto.directory=${protoFolder}`];
    const options = [...jvmFlags, process.env['MAVEN_OPTS'] ?? ''].join(' ');
    await execute('mvn', compile, target, { MAVEN_OPTS: options });
  });
  const classPath = `${folder}/target/classes:${folder}/target/dependency/*`;
  return { command: 'java', args: [...jvmFlags, '-cp', classPath, 'com.example.locks.Main'] };
}

/**
 * Follows docs/locks/java.md in an empty folder, and returns the output of its check. The lock
 * manager at `address` stands in for the one that the page installs.
 */
export async function followJavaGuide(folder: string, address: string): Promise<string> {
  const find = (language: 'sh' | 'xml' | 'java', text: string) => {
    const examples = readExamples('docs/locks/java.md', language);
    return required(
      examples.find((each) => each.includes(text)),
      `the example with ${text}`,
    );
  };
  const [clone, project] = [join(folder, 'clone'), join(folder, 'lock-demo')];
  await mkdir(clone);
  await runExample(find('sh', 'mkdir ../lock-demo'), { cwd: clone, env: { checkout: root } });
  await writeFile(join(project, 'pom.xml'), find('xml', '<project'));
  await writeFile(join(project, 'src/main/java/com/example/Main.java'), find('java', 'class Main'));
  const options = { cwd: project, env: { JDK_JAVA_OPTIONS: jvmFlags.join(' ') } };
  await execute('sh', ['-c', find('sh', 'mvn ')], project, options.env);
  return runExample(find('sh', 'java -cp').replace('127.0.0.1:19090', address), options);
}

/** Returns the folder of an example that was built from the current sources. */
async function built(
  language: 'go' | 'java' | 'python',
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
    const filter = (path: string) => isSource(relative(source, path));
    await cp(source, target, { recursive: true, filter });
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

/** Maven writes to `target` if somebody builds the example in the checkout. */
function isSource(relativePath: string): boolean {
  return relativePath.split('/')[0] !== 'target';
}

async function fingerprint(source: string): Promise<string> {
  const hash = createHash('sha256');
  for (const input of sharedInputs) hash.update(await readFile(input));
  for (const name of (await readdir(source, { recursive: true })).filter(isSource).toSorted()) {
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

async function execute(
  command: string,
  args: readonly string[],
  cwd: string,
  env: Readonly<Record<string, string>>,
): Promise<void> {
  const options = { cwd, env: { ...process.env, ...env }, timeout: buildDeadlineMs };
  await promisify(execFile)(command, [...args], options);
}
