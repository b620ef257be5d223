/**
 * Runs an image's entry point like a container: with its own root folder, and the variables and
 * files of its pod. It can only read the files of the image, and can't write, except if it has a
 * volume.
 */
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltImage } from './dockerfile.ts';

export type ContainerOptions = {
  readonly image: BuiltImage;
  /** The root folder of the image. */
  readonly folder: string;
  /** The variables of the pod's container. Absolute paths in them point into the folder. */
  readonly env: Readonly<Record<string, string>>;
  /** Contents of the files that the pod mounts, by path. */
  readonly files?: Readonly<Record<string, string>>;
  readonly args?: readonly string[];
  /**
   * Where the pod mounts a volume. Node's permission model has no fdatasync, so a program with a
   * volume runs without these restrictions.
   */
  readonly volume?: string;
};

export type RunningContainer = {
  readonly output: () => string;
  readonly terminate: () => void;
  readonly exited: Promise<number | null>;
};

export function startContainer(options: ContainerOptions): RunningContainer {
  const { image, folder, env, files = {}, args = [], volume } = options;
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(join(folder, path, '..'), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  const inFolder = Object.entries(env).map(([name, value]) => [
    name,
    value.startsWith('/') ? join(folder, value) : value,
  ]);
  if (volume !== undefined) mkdirSync(join(folder, volume), { recursive: true });
  const readOnly = ['--permission', `--allow-fs-read=${folder}/*`, '--allow-net'];
  const guards = volume === undefined ? readOnly : [];
  const child = spawn(process.execPath, [...guards, ...image.args, ...args], {
    cwd: folder,
    env: { LOG_FORMAT: 'json', ...image.env, ...Object.fromEntries(inFolder) },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  }
  const exited = new Promise<number | null>((resolve, reject) => {
    child.once('close', resolve);
    child.once('error', reject);
  });
  return { output: () => output, terminate: () => void child.kill('SIGTERM'), exited };
}
