/**
 * Builds and runs images with podman. They are in a folder of their own in the project's cache, so
 * that podman doesn't touch those of the user.
 */
import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { cacheDir, run, succeed } from '@windlass/testkit';
import { repositoryDir } from './charts.ts';

const cache = join(cacheDir(), 'podman');
const store = ['--root', join(cache, 'storage'), '--runroot', '/run/windlass-podman'];
/** On a busy machine, the installation of the npm packages takes 10 minutes. */
const deadlineMs = 1_200_000;
/** No container runs longer, even if the test is killed. */
const containerSecondsMax = 600;

/** The image that the Dockerfiles start from. */
const base = `node:${process.versions.node}-bookworm-slim`;

/** What this machine lacks to build images without a registry. */
export async function missingForImages(): Promise<readonly string[]> {
  const programs = ['podman', 'debootstrap'];
  const found = await Promise.all(
    programs.map(async (name) => (await run('sh', ['-c', `command -v ${name}`])).exitCode === 0),
  );
  const missing = programs.filter((_, index) => found[index] === false);
  return process.getuid?.() === 0 ? missing : [...missing, 'root'];
}

/** Resolves with the standard output. */
export function podman(...args: readonly string[]): Promise<string> {
  return succeed('podman', [...store, ...args], { cwd: repositoryDir, deadlineMs });
}

/** Resolves with the ID of the image. It has no name, so that `cleanUp` deletes it. */
export async function buildImage(dockerfile: string): Promise<string> {
  await ensureBase();
  const options = ['--pull=never', '--network=host', ...(await npmVolumes())];
  const log = await podman('build', ...options, '-f', dockerfile, '.');
  // The last line is the ID, sometimes after an arrow.
  return required(/[0-9a-f]+$/.exec(log.trim())?.[0], 'the ID of the image');
}

/** Starts a container as the charts do: without privileges, and with read-only files. */
export function runContainer(...args: readonly string[]): Promise<string> {
  const limits = ['--read-only', '--cap-drop=all', '--security-opt=no-new-privileges'];
  // Root may be unable to raise the limits of its own session, as podman does by default.
  const ulimits = ['--ulimit=nofile=1024:1024', '--ulimit=nproc=1024:1024'];
  const timeout = `--timeout=${containerSecondsMax}`;
  return podman('run', '--pull=never', '--network=host', timeout, ...limits, ...ulimits, ...args);
}

/** Deletes all containers and images, also of interrupted runs. Only the base image stays. */
export async function cleanUp(): Promise<void> {
  const containers = lines(await podman('ps', '--all', '--external', '--quiet'));
  if (containers.length > 0) await podman('rm', '--force', ...containers);
  await podman('image', 'prune', '--force');
}

function lines(text: string): readonly string[] {
  return text.split('\n').filter((line) => line !== '');
}

/** Debian with this version of Node.js and npm. */
async function ensureBase(): Promise<void> {
  if (lines(await podman('images', '--quiet', base)).length > 0) return;
  const root = join(cache, 'base');
  rmSync(root, { recursive: true, force: true });
  mkdirSync(root, { recursive: true });
  await succeed('debootstrap', ['--variant=minbase', 'bookworm', root], { deadlineMs });
  const local = join(root, 'usr/local');
  cpSync(process.execPath, join(local, 'bin/node'));
  writeFileSync(join(local, 'lib/package.json'), '{}');
  await succeed('npm', ['install', 'npm@11'], { cwd: join(local, 'lib'), deadlineMs });
  symlinkSync('../lib/node_modules/npm/bin/npm-cli.js', join(local, 'bin/npm'));
  const archive = join(cache, 'base.tar');
  await succeed('tar', ['-C', root, '-cf', archive, '.'], { deadlineMs });
  await podman('import', archive, base);
  for (const path of [root, archive]) rmSync(path, { recursive: true });
}

/** In the build, npm uses the settings, the certificates and the cache of this machine. */
async function npmVolumes(): Promise<readonly string[]> {
  const config: Readonly<Record<string, string | null>> = JSON.parse(
    await succeed('npm', ['config', 'list', '--json'], { cwd: repositoryDir }),
  );
  const { cache: packages, cafile, globalconfig, userconfig } = config;
  const home = '/root';
  const mounts = [
    [userconfig, `${home}/.npmrc`],
    [globalconfig, '/usr/local/etc/npmrc'],
    [cafile, cafile],
    [packages, `${home}/.npm`],
  ];
  return mounts
    .filter(([source]) => source && existsSync(source))
    .map((paths) => `--volume=${paths.join(':')}`);
}
