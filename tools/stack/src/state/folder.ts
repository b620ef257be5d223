/** Where a stack stores its files: in .windlass/<stack name>/ of the checkout. */
import { mkdirSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The root folder of the checkout. */
export const repositoryDir = realpathSync(
  join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..', '..'),
);

export type StackFolder = {
  readonly stack: string;
  /** The real, absolute path. It also marks the stack's processes (processes/marker.ts). */
  readonly path: string;
  /** What is running. Only the supervisor writes it (state/state-file.ts). */
  readonly stateFile: string;
  /** Held by the stack's only supervisor. */
  readonly lockFile: string;
  /** Held by the command that starts the supervisor. */
  readonly startLockFile: string;
  /** Which apps the supervisor must not run (state/holds.ts). */
  readonly holds: string;
  /** One file per component. */
  readonly logs: string;
  /** One folder per server. */
  readonly data: string;
  /** Administrator's access to the stack's own cluster. */
  readonly kubeconfig: string;
};

/** Valid names of stacks. They become part of paths. */
export const stackName = /^[a-z0-9][a-z0-9-]{0,30}$/;

export function stackFolder(stack: string, repository: string = repositoryDir): StackFolder {
  if (!stackName.test(stack)) {
    throw new RangeError(
      `STACK=${stack} is not valid: use up to 31 characters of a-z, 0-9 and -, starting with a letter or digit`,
    );
  }
  const path = join(repository, '.windlass', stack);
  return {
    stack,
    path,
    stateFile: join(path, 'state.json'),
    lockFile: join(path, 'supervisor.lock'),
    startLockFile: join(path, 'start.lock'),
    holds: join(path, 'holds'),
    logs: join(path, 'logs'),
    data: join(path, 'data'),
    kubeconfig: join(path, 'data', 'kubernetes', 'kubeconfig'),
  };
}

/** Creates the folders. Other users can't read them, because they contain credentials. */
export function makeStackFolder(folder: StackFolder): void {
  // Another user must be able to open the servers' folders, because PostgreSQL won't run as root.
  mkdirSync(folder.path, { recursive: true, mode: 0o711 });
  mkdirSync(folder.data, { recursive: true, mode: 0o711 });
  for (const path of [folder.holds, folder.logs]) mkdirSync(path, { recursive: true, mode: 0o700 });
}

export function getLogFile(folder: StackFolder, component: string): string {
  return join(folder.logs, `${component}.log`);
}
