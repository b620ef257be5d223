/**
 * Builds the peers, which are Go programs in a separate module. Go's cache makes later builds fast.
 *
 * The package lockv1 isn't in the module's folder. It is generated from our .proto files into a
 * temporary folder, and added to the module during the build (`go build -overlay`). So is the file
 * with which the Go example connects, so that the benchmark measures what users copy.
 */
import { execFile } from 'node:child_process';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cacheDir, temporaryFolder } from '@windlass/testkit';
import { repository } from './image.ts';

export type PeerName = 'bareapply' | 'etcdlock' | 'windlasslock';

/** The first build downloads packages, and compiles gRPC or the Kubernetes client on two cores. */
const buildDeadlineMs = 900_000;

const peersDir = join(repository, 'tools', 'bench', 'peers');
const peersModule = 'windlass.dev/tools/bench/peers';
const exampleConnection = join(repository, 'libs/locks/lock-client/examples/go/connection.go');
const lockApiFolder = 'windlass/lock/v1';
const lockApiFiles = ['lock.proto', 'cluster.proto'].map((name) => `${lockApiFolder}/${name}`);

/** The same versions as in the Go example of lock-client. */
const goPlugins = [
  'google.golang.org/protobuf/cmd/protoc-gen-go@v1.36.12',
  'google.golang.org/grpc/cmd/protoc-gen-go-grpc@v1.6.2',
];

/** @returns the path of the program */
export async function buildPeer(name: PeerName): Promise<string> {
  const folder = join(cacheDir(), 'bench');
  const file = join(folder, name);
  await mkdir(folder, { recursive: true });
  console.log(`building ${name} (the first time, this takes minutes)`);
  const generated = temporaryFolder();
  try {
    const overlay =
      name === 'windlasslock' ? [`-overlay=${await generateLockApi(generated.path)}`] : [];
    await execute('go', ['build', ...overlay, '-o', file, `./${name}`], peersDir);
  } finally {
    generated.remove();
  }
  return file;
}

/** @returns the path of the overlay file, which tells Go where the added files are */
async function generateLockApi(folder: string): Promise<string> {
  const bin = join(cacheDir(), 'bench', 'plugins');
  const env = { GOBIN: bin, GOFLAGS: '-mod=mod' };
  for (const plugin of goPlugins) await execute('go', ['install', plugin], folder, env);
  const opt = [
    `module=${peersModule}`,
    ...lockApiFiles.map((file) => `M${file}=${peersModule}/lockv1`),
  ];
  const plugins = ['protoc-gen-go', 'protoc-gen-go-grpc'].map((name) => ({
    local: join(bin, name),
    out: folder,
    opt,
  }));
  const template = JSON.stringify({ version: 'v2', plugins });
  const buf = join(repository, 'node_modules', '.bin', 'buf');
  const args = ['generate', '--template', template, '--path', lockApiFolder];
  await execute(buf, args, join(repository, 'proto'));
  const files = await readdir(join(folder, 'lockv1'));
  const replacements = files.map((file) => [
    join(peersDir, 'lockv1', file),
    join(folder, 'lockv1', file),
  ]);
  replacements.push([join(peersDir, 'windlasslock', 'connection.go'), exampleConnection]);
  const overlay = join(folder, 'overlay.json');
  await writeFile(overlay, JSON.stringify({ Replace: Object.fromEntries(replacements) }));
  return overlay;
}

async function execute(
  command: string,
  args: readonly string[],
  cwd: string,
  env: Readonly<Record<string, string>> = {},
): Promise<void> {
  const options = { cwd, env: { ...process.env, ...env }, timeout: buildDeadlineMs };
  await promisify(execFile)(command, [...args], options);
}
