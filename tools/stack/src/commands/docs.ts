/** `make docs`: lists the documentation. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { formatTable } from '@windlass/base';
import { makeCommand, print } from '../print.ts';
import { repositoryDir, type StackFolder } from '../state/folder.ts';
import { runningState } from '../state/stack.ts';
import { getApiUrl } from './addresses.ts';

const documentPaths = [
  ['README.md', 'overview and quick start'],
  ['docs/differences.md', 'what differs from the original specifications'],
  ['docs/setup.md', 'run Windlass on this machine'],
  ['docs/local-stack.md', 'ports, several stacks, your own servers'],
  ['docs/make.md', 'all commands, and a cluster for development'],
  ['docs/install.md', 'install a release'],
  ['docs/cluster.md', 'set up Windlass in a cluster'],
  ['docs/architecture.md', 'the components, and the path of a request'],
  ['docs/glossary.md', 'the terms that Windlass uses'],
  ['docs/api.md', 'the REST API'],
  ['docs/schema.md', 'the database schema'],
  ['docs/databases.md', 'databases for teams'],
  ['docs/single-pod.md', 'everything but locks and streams in one process'],
  ['docs/locks.md', 'the lock manager, and what a client must do'],
  ['docs/lock-tenants.md', 'one lock manager for many teams'],
  ['docs/regions.md', 'locks across regions'],
  ['docs/streams', 'the lease consumers of a Kinesis stream'],
  ['docs/benchmarks.md', 'performance, compared to other systems'],
  ['docs/design-decisions', 'design decisions and their reasons'],
  ['docs/observability.md', 'alerts, the dashboard and metrics'],
  ['docs/runbooks', 'what to do when something goes wrong'],
  ['docs/howto', 'how to extend Windlass'],
  ['CONTRIBUTING.md', 'how the code is organized and tested'],
] as const;

export function docs(folder: StackFolder): number {
  const present = documentPaths.filter(([path]) => existsSync(join(repositoryDir, path)));
  for (const line of formatTable(present)) print(line);
  const state = runningState(folder);
  print();
  const start = makeCommand(folder.stack, 'run');
  if (state === null) print(`Swagger UI: available while the stack runs (${start})`);
  else print(`Swagger UI: ${getApiUrl(state)}/swagger/index.html`);
  return 0;
}
