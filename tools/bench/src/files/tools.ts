/** The commands of both sides of `files`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { locateServers, succeed } from '@windlass/testkit';
import { writeChart } from '../parts/helm-chart.ts';
import { formatFile, formatTemplates, type Release } from './release.ts';

export type Tool = {
  /** Writes the files that the other commands read. */
  readonly write: (release: Release) => void;
  /** Installs or updates the release, and waits for its rollouts. */
  readonly apply: (release: Release) => Promise<unknown>;
  /** May return before the objects are gone. */
  readonly remove: (release: Release) => Promise<unknown>;
};

/** Each side has its own namespace, so that neither lists or watches the other's objects. */
export const sideNamespaces = { helm: 'helm', ours: 'default' } as const;

export function createWindlass(command: string, folder: string, env: NodeJS.ProcessEnv): Tool {
  const getPath = (release: Release): string => join(folder, `${release.name}.yaml`);
  const run = (...args: string[]): Promise<string> => succeed(command, args, { env, cwd: folder });
  return {
    write: (release) => writeFileSync(getPath(release), formatFile(release)),
    apply: (release) => run('apply', '-f', getPath(release)),
    remove: (release) => run('delete', '-f', getPath(release), '--yes', '--no-wait'),
  };
}

export function createHelm(folder: string, env: NodeJS.ProcessEnv): Tool {
  const command = locateServers().path('helm');
  // With its default rate limit, Helm needs several times as long to update 12 Deployments.
  const flags = [`--namespace=${sideNamespaces.helm}`, '--qps=-1'];
  const run = (...args: string[]): Promise<string> =>
    succeed(command, [...args, ...flags], { env });
  let chart = '';
  return {
    write: ({ size }) => {
      chart = writeChart(join(folder, `helm-${size}`), formatTemplates(size));
    },
    apply: ({ name, tag }) =>
      run('upgrade', '--install', '--wait', name, chart, `--set=tag=${tag}`),
    remove: ({ name }) => run('uninstall', name),
  };
}
