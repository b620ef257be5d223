/** Uses the packed files as a user would, in a folder outside the checkout. */
import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { CheckResult } from '@arethetypeswrong/core';
import {
  eventually,
  type LockmgrCluster,
  ownServer,
  plainEnv,
  startDynamodb,
  startKinesis,
  startLockmgr,
  temporaryFolder,
} from '@windlass/testkit';
import { publint } from 'publint';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { runTool } from '../run-tool.ts';
import { packPackages } from './pack-packages.ts';

const root = resolve(import.meta.dirname, '../../../..');
const version = '9.8.7-rc.1';
const names = ['api-client', 'cli', 'kinesis-consumer', 'lock-client'];
const libraries = names.filter((name) => name !== 'cli');
const programDeadlineMs = 90_000;

const project = temporaryFolder();
const getFile = (name: string) => join(project.path, `windlass-${name}-${version}.tgz`);
const getFolder = (name: string) => join(project.path, 'node_modules', '@windlass', name);
const read = (name: string, file: string) => readFileSync(join(getFolder(name), file), 'utf8');
const readDependencies = (name: string) =>
  Object.keys(JSON.parse(read(name, 'package.json')).dependencies);

let packed: readonly string[] = [];
let lockmgr: LockmgrCluster;

beforeAll(async () => {
  lockmgr = await startLockmgr({ nodes: 1 });
  return () => lockmgr.stop();
});

/** Like `npm install`, but without the network: only declared packages can be imported. */
beforeAll(async () => {
  packed = await packPackages({ root, version, outDir: project.path });
  for (const name of names) {
    mkdirSync(getFolder(name), { recursive: true });
    const unpack = ['-xzf', getFile(name), '--strip-components=1', '-C', getFolder(name)];
    await runTool(root, 'tar', unpack);
  }
  for (const needed of new Set([...libraries.flatMap(readDependencies), '@types/node'])) {
    const link = join(project.path, 'node_modules', needed);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(root, 'node_modules', needed), link);
  }
});

afterAll(() => project.remove());

it('returns the paths of the files', () => {
  expect(packed).toEqual(names.map(getFile));
});

/** In another process: with Vitest's condition `development`, attw exports sources that Node.js refuses. */
async function checkTypes(file: string): Promise<CheckResult> {
  const program = `
    import { readFileSync } from 'node:fs';
    import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
    const tarball = new Uint8Array(readFileSync(process.argv[1]));
    const { types, problems } = await checkPackage(createPackageFromTarballData(tarball));
    console.log(JSON.stringify({ types, problems }));`;
  const args = ['--input-type=module', '--eval', program, file];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: import.meta.dirname,
  });
  return JSON.parse(stdout);
}

describe.each(names)('@windlass/%s', (name) => {
  it('passes publint, and attw for ES modules', async () => {
    const tarball = new Uint8Array(readFileSync(getFile(name)));
    expect((await publint({ pack: { tarball: tarball.buffer } })).messages).toEqual([]);
    const checked = await checkTypes(getFile(name));
    // The same as `attw --profile esm-only`.
    const isForEsm = (problem: object) =>
      !('resolutionKind' in problem && /^node(?:10|16-cjs)$/.test(String(problem.resolutionKind)));
    const problems = checked.types ? checked.problems.filter(isForEsm) : 'no types';
    expect(problems).toEqual(libraries.includes(name) ? [] : 'no types');
  });

  it('contains no logger, and no path of this machine', () => {
    const files = readdirSync(join(getFolder(name), 'dist')).map((file) => `dist/${file}`);
    const isForbidden = (text: string) => /\bpino\b/.test(text) || text.includes(`${root}/`);
    expect(['package.json', ...files].filter((file) => isForbidden(read(name, file)))).toEqual([]);
  });

  it('has our licence', () => {
    expect(read(name, 'LICENSE')).toContain('Apache License');
  });

  it('has a README that installs this file, and needs no checkout', () => {
    const readme = read(name, 'README.md');
    const install = libraries.includes(name) ? 'npm install' : 'npm install --global';
    expect(readme.replace(' -g ', ' --global ')).toContain(
      `${install} ./${basename(getFile(name))}\n`,
    );
    expect(readme.match(/\]\((?!#|https:).*|`(?:src|libs|apps|tools)\/.*|`make .*/g)).toBeNull();
  });
});

it('has types that pass with skipLibCheck off, and error classes that users can catch', async () => {
  const errors = `
    import { ApiProblem, ApiUnreachable, createApiClient } from '@windlass/api-client';
    import { type Checkpoint, WindlassError } from '@windlass/kinesis-consumer';
    import { createLockClient, LockError } from '@windlass/lock-client';
    function report(error: unknown): void {
      if (error instanceof ApiProblem) console.log(error.status satisfies number);
      if (error instanceof ApiUnreachable) console.log(error.reason satisfies string);
      if (error instanceof LockError) console.log(error.code satisfies string);
      if (error instanceof WindlassError) console.log(error.code satisfies string);
    }
    const fetch = async () => new Response('', { status: 404 });
    await createApiClient({ baseUrl: 'http://api', fetch }).me().catch(report);
    const locks = createLockClient({ addresses: ['127.0.0.1:9090'] });
    await locks.acquire('').catch(report);
    await locks.close();
    // @ts-expect-error Types of bundled packages must not become any.
    export const checkpoint: Checkpoint = 1;`;
  const programs = [errors, ...libraries.map((name) => readExamples(name)[0] ?? ''), withoutAws()];
  const files = programs.map((program, index) => save(`program-${index}.mts`, program));
  const compilerOptions = {
    module: 'nodenext',
    lib: ['es2025'],
    types: ['node'],
    strict: true,
    skipLibCheck: false,
    noEmit: true,
  };
  const tsconfig = save('tsconfig.json', JSON.stringify({ compilerOptions, files }));
  expect(await runTool(root, 'tsc', ['-p', tsconfig])).toBe('');
  expect((await node('errors.mts', errors)).stdout).toBe('404\nInvalid\n');
});

describe('the command windlass', () => {
  function windlass(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
    const file = join(getFolder('cli'), JSON.parse(read('cli', 'package.json')).bin.windlass);
    const PATH = [dirname(process.execPath), process.env['PATH']].join(delimiter);
    const options = { env: { ...plainEnv(), PATH, ...env }, timeout: programDeadlineMs };
    return promisify(execFile)(file, args, options);
  }

  it('has the version of the release', async () => {
    expect((await windlass(['--version'])).stdout).toContain(version);
  });

  it('loads no networking for --help', async () => {
    const hook = `
      import { registerHooks } from 'node:module';
      registerHooks({ resolve: (name, context, next) => (console.error(name), next(name, context)) });`;
    const env = { NODE_OPTIONS: `--import ${save('print-imports.mjs', hook)}` };
    const { stderr } = await windlass(['--help'], env);
    expect(stderr).toContain('node:events');
    expect(stderr).not.toMatch(/^(?:node:)?(?:http|tls)/m);
  });

  it('runs a command with a lock', async () => {
    const args = ['lock', 'run', 'packed', '--', 'printenv', 'WINDLASS_LOCK_TOKEN'];
    const { stdout } = await windlass(args, { LOCKS_ADDRESS: lockmgr.addresses.join(',') });
    expect(stdout).toMatch(/^[1-9]\d*\n$/);
  });
});

// The program of api-client needs a whole platform, so the tests of the single pod run it.
describe('the programs of the READMEs', () => {
  it('take a lock', async () => {
    const [program = ''] = readExamples('lock-client');
    const [address = ''] = lockmgr.addresses;
    const { stdout } = await node('lock.mjs', program.replace('127.0.0.1:9090', address));
    expect(stdout).toMatch(/^locked with token [1-9]\d*n?\n$/);
  });

  it('print the records of a stream until Ctrl+C', async () => {
    const env = await streamWithRecord();
    const reading = node('read.mjs', readExamples('kinesis-consumer')[0] ?? '', env);
    onTestFinished(() => void reading.child.kill('SIGKILL'));
    const interrupt = async () => {
      let output = '';
      reading.child.stdout?.on('data', (text) => (output += text));
      await eventually(() => output.endsWith('\n'), { deadlineMs: programDeadlineMs });
      reading.child.kill('SIGINT');
    };
    const [{ stdout }] = await Promise.all([reading, interrupt()]);
    expect(stdout).toBe('shardId-000000000000 hello\n');
  });

  it('test a processor without AWS', async () => {
    expect((await node('test.mjs', withoutAws())).stdout).toBe('got 1\n');
  });
});

function readExamples(name: string): readonly string[] {
  const examples = read(name, 'README.md').matchAll(/^```ts\n(.*?)^```$/gms);
  return [...examples].map(([, code = '']) => code);
}

function withoutAws(): string {
  return readExamples('kinesis-consumer').find((code) => code.includes('FleetModel')) ?? '';
}

function save(file: string, text: string): string {
  writeFileSync(join(project.path, file), text);
  return join(project.path, file);
}

/** Rejects unless the program exits with code 0. */
function node(file: string, program: string, env: Readonly<Record<string, string>> = {}) {
  const options = { env: { ...plainEnv(), ...env }, timeout: programDeadlineMs };
  return promisify(execFile)(process.execPath, [save(file, program)], options);
}

/** Returns the variables with which the AWS SDK finds the stream `orders`. */
async function streamWithRecord(): Promise<Readonly<Record<string, string>>> {
  const [streams, tables] = await Promise.all([
    ownServer(startKinesis, {}),
    ownServer(startDynamodb, { inMemory: true }),
  ]);
  onTestFinished(async () => void (await Promise.all([streams.drop(), tables.drop()])));
  const env = {
    AWS_ENDPOINT_URL_KINESIS: streams.current().url,
    AWS_ENDPOINT_URL_DYNAMODB: tables.current().url,
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
  };
  const producer = `
    import { Kinesis, waitUntilStreamExists } from '@aws-sdk/client-kinesis';
    import { NodeHttpHandler } from '@smithy/node-http-handler';
    const client = new Kinesis({ requestHandler: new NodeHttpHandler() });
    const StreamName = 'orders';
    await client.createStream({ StreamName, ShardCount: 1 });
    await waitUntilStreamExists({ client, minDelay: 0.1, maxDelay: 0.5, maxWaitTime: 60 }, { StreamName });
    await client.putRecord({ StreamName, PartitionKey: 'a', Data: Buffer.from('hello') });`;
  await node('put.mjs', producer, env);
  return env;
}
