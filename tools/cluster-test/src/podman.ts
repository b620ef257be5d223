/**
 * Builds and runs images with podman. They are in a folder of their own in the project's cache, so
 * that podman doesn't touch those of the user.
 */
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { cacheDir, succeed } from '@windlass/testkit';
import { images, root, settings } from './settings.ts';

const store = [
  '--root',
  join(cacheDir(), 'podman'),
  '--runroot',
  join(tmpdir(), 'windlass-podman'),
];
/** On a busy machine, the installation of the npm packages takes 10 minutes. */
const deadlineMs = 1_200_000;
/** No container runs longer, even if the test is killed. */
const containerSecondsMax = 600;
/** Root may be unable to raise the limits of its own session, as podman does by default. */
const ulimits = ['--ulimit=nofile=4096:4096', '--ulimit=nproc=4096:4096'];

/** Resolves with the standard output. */
export function podman(...args: readonly string[]): Promise<string> {
  return succeed('podman', [...store, ...args], { cwd: root, deadlineMs });
}

/** @throws if podman isn't installed, or can't reach the registry of `NODE_IMAGE` */
export async function pullBase(): Promise<void> {
  const isPlainHttp = settings.isPlainHttp && images.node.startsWith(settings.registry);
  await podman('pull', `--tls-verify=${!isPlainHttp}`, images.node);
}

/** Resolves with the ID of the image. It has no name, so that `cleanUp` deletes it. */
export async function buildImage(dockerfile: string, context = '.'): Promise<string> {
  const options = ['--pull=never', '--network=host', ...ulimits, ...(await npmOptions())];
  const log = await podman(
    'build',
    ...options,
    `--build-arg=NODE_IMAGE=${images.node}`,
    '-f',
    dockerfile,
    context,
  );
  // The last line is the ID, sometimes after an arrow.
  return required(/[0-9a-f]+$/.exec(log.trim())?.[0], 'the ID of the image');
}

/** Returns the repository that has examples/shop with the tag 1.0. */
export async function provideShopImage(): Promise<string> {
  if (images.shop !== undefined) return images.shop.replace(/:1\.0$/, '');
  const repository = `${settings.registry}/shop`;
  await pullBase();
  const image = await buildImage('examples/shop/Dockerfile', 'examples/shop');
  await podman('push', `--tls-verify=${!settings.isPlainHttp}`, image, `${repository}:1.0`);
  await cleanUp();
  return repository;
}

/** Starts a container as the charts do: without privileges, and with read-only files. */
export function runContainer(...args: readonly string[]): Promise<string> {
  const limits = ['--read-only', '--cap-drop=all', '--security-opt=no-new-privileges'];
  const timeout = `--timeout=${containerSecondsMax}`;
  return podman('run', '--pull=never', '--network=host', timeout, ...limits, ...ulimits, ...args);
}

/** Deletes all containers and images, also of interrupted runs. Only the base image stays. */
export async function cleanUp(): Promise<void> {
  const containers = (await podman('ps', '--all', '--external', '--quiet')).match(/\S+/g) ?? [];
  if (containers.length > 0) await podman('rm', '--force', ...containers);
  await podman('image', 'prune', '--force');
}

/** In the build, npm uses the settings, the certificates and the cache of this machine. */
async function npmOptions(): Promise<readonly string[]> {
  const config: Readonly<Record<string, string | null>> = JSON.parse(
    await succeed('npm', ['config', 'list', '--json'], { cwd: root }),
  );
  const { cache: packages, cafile, globalconfig, userconfig } = config;
  const home = '/root';
  const mounts = [
    [userconfig, `${home}/.npmrc`],
    [globalconfig, '/usr/local/etc/npmrc'],
    [cafile, cafile],
    [packages, `${home}/.npm`],
  ];
  const volumes = mounts
    .filter(([source]) => source && existsSync(source))
    .map((paths) => `--volume=${paths.join(':')}`);
  return [...volumes, '--env=npm_config_prefer_offline=true'];
}
