/** The clients of all four systems. */
import { appendFileSync } from 'node:fs';
import { seededRandom } from '@windlass/base';
import { connectKube, type KubeClient } from '@windlass/kube';
import { connectNats } from '@windlass/nats';
import { createLog, createMetrics, LogLevel } from '@windlass/telemetry';
import { createDatabasesWorkload } from '../workloads/databases/databases.ts';
import { createDeploymentsWorkload } from '../workloads/deployments/deployments.ts';
import { createLocksWorkload } from '../workloads/locks/locks.ts';
import type { CountedWorkload } from '../workloads/workload.ts';
import type { Fleet } from './fleet.ts';
import { createRecordsWorkload } from './records.ts';
import type { Servers } from './servers.ts';

const runId = 'upgrade';
const seed = 42;
/** Requests per second. With more, database operations queue up and delay each step. */
const rates = { deployments: 3, databases: 0.6 } as const;

export async function createLoad(
  servers: Servers,
  { apiUrls, lockAddresses }: Fleet,
  logFile: string,
): Promise<{ readonly kube: KubeClient; readonly workloads: readonly CountedWorkload[] }> {
  const { databaseUrl, kubeconfigPath, natsUrl } = servers;
  const destination = { write: (line: string) => appendFileSync(logFile, line) };
  const log = createLog({ app: 'nemesis', level: LogLevel.Info, format: 'json', destination });
  const metrics = createMetrics('nemesis');
  const kube = await connectKube({ kubeconfigPath, context: null, log, metrics });
  const connection = { url: natsUrl, tls: null, credentials: null };
  const bus = await connectNats({ ...connection, name: 'nemesis', log, metrics });
  const random = seededRandom(seed);
  const shared = { apiUrls, databaseUrl, kube, runId };
  const workloads = [
    createDeploymentsWorkload({
      ...shared,
      bus,
      natsPrefix: 'windlass',
      ratePerSecond: rates.deployments,
      outageMsMax: 0,
      random: random.child('deployments'),
    }),
    createDatabasesWorkload({
      ...shared,
      ratePerSecond: rates.databases,
      random: random.child('databases'),
    }),
    createLocksWorkload({
      addresses: lockAddresses,
      components: [],
      runId,
      random: random.child('locks'),
    }),
    await createRecordsWorkload(servers),
  ];
  return { kube, workloads };
}
