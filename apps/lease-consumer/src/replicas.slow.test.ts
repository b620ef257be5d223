/** A StatefulSet on a real control plane: workers follow changes of its replicas and of shards. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { required } from '@windlass/base';
import { eventually, locateServers, temporaryFolder, testKubernetes } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { longWait, testFleet } from './testing/fleet.ts';
import { testServers } from './testing/servers.ts';

const servers = testServers();
const run = promisify(execFile);

it('the lease maximum follows replica and shard changes without a restart', async () => {
  const cluster = await testKubernetes();
  onTestFinished(cluster.drop);
  const { kubeconfigPath, namespace } = cluster;
  const kubectl = (...args: readonly string[]) =>
    run(locateServers().path('kubectl'), [
      '--kubeconfig',
      kubeconfigPath,
      '-n',
      namespace,
      ...args,
    ]);
  const fleet = await testFleet(servers, { shards: 8 });
  const worker = await fleet.start('kds-consumer-0', {
    KUBECONFIG: kubeconfigPath,
    STATEFULSET_NAMESPACE: namespace,
    WORKER_COUNT: '1',
  });
  const expectCounts = (shards: number, workers: number, max: number) =>
    eventually(async () => {
      const rows = await fleet.workers();
      for (const name of ['coordinator', 'kds-consumer-0']) {
        expect(rows.get(name)).toMatchObject({
          shard_count: { N: `${shards}` },
          worker_count: { N: `${workers}` },
          max_leases_per_worker: { N: `${max}` },
        });
      }
    }, longWait);
  // Without a StatefulSet, the number from the settings is used.
  await expectCounts(8, 1, 8);
  // Reads are retried while the API server is busy.
  await eventually(() => expect(worker.entries('statefulset_missing')).not.toEqual([]), longWait);
  await kubectl('create', '-f', statefulSetFile());
  await expectCounts(8, 3, 3);
  await kubectl('scale', 'statefulset/kds-consumer', '--replicas=5');
  await expectCounts(8, 5, 2);
  const [first] = await fleet.source.shards();
  await fleet.source.split(required(first, 'a shard').shardId);
  await expectCounts(9, 5, 2);
  await kubectl('scale', 'statefulset/kds-consumer', '--replicas=2');
  await expectCounts(9, 2, 5);
  // Same as with --cascade=orphan: the pods keep running until it is created again.
  const missingCount = worker.entries('statefulset_missing').length;
  await kubectl('delete', 'statefulset/kds-consumer');
  await eventually(
    () => expect(worker.entries('statefulset_missing').length).toBeGreaterThan(missingCount),
    longWait,
  );
  await fleet.source.split(required((await fleet.source.shards()).at(-1), 'a shard').shardId);
  await expectCounts(10, 2, 5);
  expect(worker.entries('app_started')).toHaveLength(1);
});

function statefulSetFile(): string {
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const file = join(folder.path, 'set.json');
  const labels = { app: 'kds-consumer' };
  const containers = [{ name: 'consumer', image: 'windlass/lease-consumer:0.1.0' }];
  const template = { metadata: { labels }, spec: { containers } };
  const spec = { replicas: 3, serviceName: 'kds', selector: { matchLabels: labels }, template };
  const metadata = { name: 'kds-consumer' };
  writeFileSync(
    file,
    JSON.stringify({ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec }),
  );
  return file;
}
