/** Runs `make build CLUSTER=kind` with stand-ins for Docker and kind. */
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { succeed, temporaryFolder } from '@windlass/testkit';
import { repositoryDir } from './charts.ts';

export type BuiltImages = {
  readonly built: readonly string[];
  readonly loaded: readonly string[];
};

export async function simulateMakeBuild(): Promise<BuiltImages> {
  const folder = temporaryFolder();
  try {
    for (const program of ['docker', 'kind']) {
      writeFileSync(join(folder.path, program), '#!/bin/sh\necho "$0 $@"\n', { mode: 0o755 });
    }
    const PATH = [folder.path, process.env['PATH']].join(delimiter);
    const env = { ...process.env, PATH, CLUSTER: 'kind' };
    const calls = await succeed('sh', ['deploy/deploy.sh', 'build'], { cwd: repositoryDir, env });
    const built = [...calls.matchAll(/docker build -t (\S+)/g)].map(([, image = '']) => image);
    const [, loaded = ''] = /kind load docker-image (.*)/.exec(calls) ?? [];
    return { built, loaded: loaded.split(' ') };
  } finally {
    folder.remove();
  }
}
