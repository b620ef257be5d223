/** The command line as users get it and run it. */
import { join } from 'node:path';
import { plainEnv, succeed } from '@windlass/testkit';
import { packPackages } from '@windlass/tool-release/pack-packages';
import { repository } from './image.ts';

/** Packs the CLI, and installs it in the folder. Returns the path of the command. */
export async function installCli(folder: string): Promise<string> {
  const files = await packPackages({ root: repository, version: '0.0.0', outDir: folder });
  const cli = files.filter((file) => file.includes('windlass-cli'));
  await succeed('npm', ['install', '--prefer-offline', '--prefix', folder, ...cli]);
  return join(folder, 'node_modules/.bin/windlass');
}

/** The environment for `windlass`, Helm and kubectl. They keep their caches in `home`. */
export function buildUserEnv(
  home: string,
  kubeconfigPath: string,
  apiUrl: string,
): NodeJS.ProcessEnv {
  return {
    ...plainEnv(),
    HOME: home,
    // Users don't set it.
    NODE_COMPILE_CACHE: undefined,
    KUBECONFIG: kubeconfigPath,
    WINDLASS_URL: apiUrl,
    WINDLASS_USER: 'bench',
  };
}
