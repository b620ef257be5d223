/**
 * KubeDB's resources on the benchmark's API server, without an operator. The benchmark sets the
 * status of the databases itself, so no result includes an operator's time.
 */
import { join } from 'node:path';
import { connectKube, type KubeClient, type Resource } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { createLog, createMetrics } from '@windlass/telemetry';
import { startKubeDbStandIn, temporaryFolder } from '@windlass/testkit';
import type { Platform } from '../parts/platform.ts';

export type DatabaseResource = KubeObject & {
  readonly spec: {
    readonly podTemplate: { readonly spec: { readonly containers: readonly object[] } };
    readonly [field: string]: unknown;
  };
};

export const postgreses: Resource<DatabaseResource> = {
  group: 'kubedb.com',
  version: 'v1',
  plural: 'postgreses',
  kind: 'Postgres',
  namespaced: true,
};

/** The default namespace of databases. */
export const namespace = 'default';
export const fieldManager = 'bench';

/** The caller must close the client. */
export async function openCluster({
  kubeconfigPath,
  stopControllers,
}: Platform): Promise<KubeClient> {
  await stopControllers();
  const folder = temporaryFolder();
  // It is ready when the API server has its resource definitions, which stay after it has stopped.
  const standIn = await startKubeDbStandIn({
    dataDir: join(folder.path, 'kubedb'),
    logFile: join(folder.path, 'kubedb.log'),
    port: 0,
    kubeconfigPath,
  });
  await standIn.stop();
  folder.remove();
  const log = createLog({ app: 'bench', level: 'warn', format: 'text' });
  return connectKube({ kubeconfigPath, context: null, log, metrics: createMetrics('bench') });
}

/** Sets the status as the operator would: `Ready`, `Critical`, and so on. */
export async function setPhase(kube: KubeClient, name: string, phase: string): Promise<void> {
  // The spec never changes after the creation, so its generation is always 1.
  const status = { phase, observedGeneration: 1 };
  await kube.jsonPatch(
    postgreses,
    { namespace, name },
    [{ op: 'add', path: '/status', value: status }],
    { fieldManager, subresource: 'status' },
  );
}
