/** A fake of the Barman Cloud plugin: the gRPC server that the operator calls. See backups.ts. */
import { join } from 'node:path';
import { callbackify, promisify } from 'node:util';
import { type handleUnaryCall, Server, ServerCredentials } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { assert } from '@windlass/base';
import type { KubeClient } from '@windlass/kube';
import { downloadSources, temporaryFolder } from '@windlass/testkit';
import { addSidecar, completeBackup, hasStores, pluginName } from './backups.ts';

/** Each field is a Kubernetes object as JSON. */
type Request = Readonly<
  Record<'clusterDefinition' | 'objectDefinition' | 'resourceDefinition', Buffer>
>;
type Methods = Readonly<Record<string, (request: Request) => Promise<object>>>;

export type RunningPlugin = {
  /** Contains only its socket. */
  readonly folder: string;
  readonly stop: () => void;
};

export async function startPlugin(kube: KubeClient): Promise<RunningPlugin> {
  const sources = await downloadSources('cnpg-i');
  const protocol = loadSync(['identity.proto', 'operator_lifecycle.proto', 'reconciler.proto'], {
    includeDirs: [join(sources.folder, 'proto')],
  });
  const server = new Server();
  for (const [name, methods] of Object.entries(createServices(kube))) {
    const service = protocol[name];
    assert(service !== undefined && !('format' in service), `${name} is a service`);
    const handlers = Object.entries(methods).map(([method, respond]) => {
      const handle: handleUnaryCall<Request, object> = ({ request }, callback) =>
        callbackify(respond)(request, (error: Error | null, response) => callback(error, response));
      return [method, handle];
    });
    server.addService(service, Object.fromEntries(handlers));
  }
  // The path of a socket is limited to about 100 characters, so it can't be in the stack's folder.
  const folder = temporaryFolder();
  const address = `unix:${join(folder.path, pluginName)}`;
  await promisify(server.bindAsync.bind(server))(address, ServerCredentials.createInsecure());
  return {
    folder: folder.path,
    stop: () => {
      server.forceShutdown();
      folder.remove();
    },
  };
}

const parse = (json: Buffer) => JSON.parse(json.toString('utf8'));

function createServices(kube: KubeClient): Readonly<Record<string, Methods>> {
  const services = ['TYPE_LIFECYCLE_SERVICE', 'TYPE_RECONCILER_HOOKS'];
  const operationTypes = [{ type: 'TYPE_CREATE' }, { type: 'TYPE_EVALUATE' }];
  return {
    'cnpgi.identity.v1.Identity': {
      GetPluginMetadata: async () => ({ name: pluginName, version: 'stand-in' }),
      GetPluginCapabilities: async () => ({
        capabilities: services.map((type) => ({ service: { type } })),
      }),
      Probe: async () => ({ ready: true }),
    },
    'cnpgi.operator_lifecycle.v1.OperatorLifecycle': {
      GetCapabilities: async () => ({ lifecycleCapabilities: [{ kind: 'Pod', operationTypes }] }),
      LifecycleHook: async ({ clusterDefinition, objectDefinition }) => ({
        jsonPatch: Buffer.from(
          JSON.stringify(addSidecar(parse(clusterDefinition), parse(objectDefinition))),
        ),
      }),
    },
    'cnpgi.reconciler.v1.ReconcilerHooks': {
      GetCapabilities: async () => ({
        reconcilerCapabilities: [{ kind: 'KIND_CLUSTER' }, { kind: 'KIND_BACKUP' }],
      }),
      Pre: async ({ clusterDefinition, resourceDefinition }) => {
        const [cluster, resource] = [parse(clusterDefinition), parse(resourceDefinition)];
        if (!(await hasStores(kube, cluster))) return { behavior: 'BEHAVIOR_REQUEUE' };
        if (resource.kind !== 'Backup') return { behavior: 'BEHAVIOR_CONTINUE' };
        // The operator must not continue: it would run a command in the pod.
        const isFinished = await completeBackup(kube, cluster, resource);
        return { behavior: isFinished ? 'BEHAVIOR_TERMINATE' : 'BEHAVIOR_REQUEUE' };
      },
      Post: async () => ({ behavior: 'BEHAVIOR_CONTINUE' }),
    },
  };
}
