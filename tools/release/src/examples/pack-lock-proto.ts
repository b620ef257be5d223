/** Packs what programs in other languages need to take locks: lock.proto, and the examples. */
import { copyFile, cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { PackOptions } from '../packages/pack-packages.ts';
import { packedReadme } from '../packed-readme.ts';
import { runTool } from '../run-tool.ts';

const lockProto = 'proto/windlass/lock/v1/lock.proto';
const examplesFolder = 'libs/locks/lock-client/examples';

/** Not the whole folders: running an example may leave files there. */
const exampleFiles = [
  'go/connection.go',
  'go/gen',
  'go/go.mod',
  'go/go.sum',
  'go/lock.go',
  'go/main.go',
  'java/pom.xml',
  'java/src',
  'python/locks.py',
  'python/requirements.txt',
];

/** Returns the paths of `lock.proto` and `windlass-lock-examples-<version>.tar.gz`. */
export async function packLockProto(options: PackOptions): Promise<readonly string[]> {
  const { root, version } = options;
  const name = `windlass-lock-examples-${version}`;
  const proto = resolve(options.outDir, 'lock.proto');
  // Not `.tgz`, so that `npm install *.tgz` finds only npm packages.
  const archive = resolve(options.outDir, `${name}.tar.gz`);
  await mkdir(options.outDir, { recursive: true });
  await copyFile(join(root, lockProto), proto);
  const workDir = await mkdtemp(join(tmpdir(), 'windlass-examples-'));
  try {
    await copyExamples(root, join(workDir, name), version);
    await runTool(root, 'tar', ['--numeric-owner', '-czf', archive, '-C', workDir, name]);
  } finally {
    await rm(workDir, { recursive: true, force: true });
  }
  return [proto, archive];
}

async function copyExamples(root: string, target: string, version: string): Promise<void> {
  for (const file of exampleFiles) {
    await cp(join(root, examplesFolder, file), join(target, file), { recursive: true });
  }
  // Also copies the files that lock.proto imports.
  await runTool(root, 'buf', ['export', 'proto', '--path', lockProto, '-o', join(target, 'proto')]);
  const readme = await readFile(join(root, examplesFolder, 'README.md'), 'utf8');
  await writeFile(join(target, 'README.md'), packedReadme(readme, version));
  await copyFile(join(root, 'LICENSE'), join(target, 'LICENSE'));
}
