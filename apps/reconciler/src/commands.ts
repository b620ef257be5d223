/** Commands for operators, which are safe to run while a reconciler is running. */

import { escapeControls } from '@windlass/base';
import { createReconcilerStore, type ReconcilerStore } from '@windlass/database-store';
import { connectKube, toKubeconfigSource } from '@windlass/kube';
import { connectPostgres, toPostgresOptions } from '@windlass/postgres';
import { createLog, createMetrics } from '@windlass/telemetry';
import type { ReconcilerSettings } from './config.ts';
import { createClusterReader } from './read-cluster.ts';
import { reconcileAll } from './reconcile-all.ts';

const commands = ['--dry-run', '--leader', '--clear-leader'] as const;
type Command = (typeof commands)[number];

export function isCommand(argument: string): argument is Command {
  return commands.some((command) => command === argument);
}

export async function runCommand(command: Command, settings: ReconcilerSettings): Promise<void> {
  // A closed pipe must not abort the change.
  if (command === '--clear-leader') process.stdout.on('error', () => undefined);
  const app = 'reconciler';
  const level = command === '--dry-run' ? 'info' : 'warn';
  const log = createLog({ app, level, format: settings.logFormat ?? 'text' });
  const metrics = createMetrics(app);
  const postgres = await connectPostgres({ ...toPostgresOptions(settings), log, metrics });
  const store = createReconcilerStore(postgres);
  try {
    switch (command) {
      case '--leader':
        print(await describeLeader(store));
        break;
      case '--clear-leader':
        print(await describeLeader(store));
        await store.depose();
        print('The leadership was cleared. A new leader takes over within a second.');
        break;
      case '--dry-run': {
        const kube = await connectKube({ ...toKubeconfigSource(settings), log, metrics });
        const { signal } = new AbortController();
        const readCluster = createClusterReader(kube);
        const deps = { store, readCluster, log, settings, signal };
        print(JSON.stringify(await reconcileAll(deps, null)));
        kube.close();
        break;
      }
      default:
        command satisfies never;
    }
  } finally {
    await postgres.close();
    log.flush();
  }
}

async function describeLeader(store: ReconcilerStore): Promise<string> {
  const { instanceId, term, leasedUntil } = await store.leader();
  if (instanceId === null) return `There is no leader. The last term was ${term}.`;
  return `${instanceId} is the leader in term ${term}, until ${leasedUntil?.toISOString()}.`;
}

function print(line: string): void {
  process.stdout.write(`${escapeControls(line)}\n`);
}
