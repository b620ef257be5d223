/**
 * Runs a real PostgreSQL server for the first few clusters, with the user and the database from the
 * cluster's Secret.
 */
import { required } from '@windlass/base';
import { type KubeClient, secrets } from '@windlass/kube';
import { type Servers, toServerName } from '@windlass/tool-kubedb-stand-in';
import type { Cluster } from './cluster.ts';

export type Databases = {
  /**
   * Starts the cluster's server, unless it already runs or the maximum is reached. Also applies a
   * changed password.
   */
  readonly provide: (cluster: Cluster) => Promise<void>;
  /** The server's port on 127.0.0.1. Null if there is no server. */
  readonly getPort: (namespace: string, name: string) => number | null;
  /** Stops the server but keeps its data. */
  readonly stop: (namespace: string, name: string) => Promise<void>;
  readonly remove: (namespace: string, name: string) => Promise<void>;
};

type Provided = { readonly port: number | null; readonly secretVersion: string | undefined };

export function createDatabases(kube: KubeClient, servers: Servers): Databases {
  const provided = new Map<string, Provided>();
  return {
    provide: async ({ metadata, spec, status }) => {
      const namespace = required(metadata.namespace, "the cluster's namespace");
      const name = required(metadata.name, "the cluster's name");
      const key = toServerName(namespace, name);
      const secretVersion = status?.secretsResourceVersion?.applicationSecretVersion;
      if (provided.has(key) && provided.get(key)?.secretVersion === secretVersion) return;
      const secretName = spec?.bootstrap?.initdb?.secret?.name ?? `${name}-app`;
      const { data } = await kube.get(secrets, { namespace, name: secretName });
      const decode = (field: string) => Buffer.from(data?.[field] ?? '', 'base64').toString('utf8');
      const server = await servers.run(key, {
        username: decode('username'),
        password: decode('password'),
        database: spec?.bootstrap?.initdb?.database ?? 'app',
      });
      provided.set(key, { port: server?.port ?? null, secretVersion });
    },
    getPort: (namespace, name) => provided.get(toServerName(namespace, name))?.port ?? null,
    stop: async (namespace, name) => {
      provided.delete(toServerName(namespace, name));
      await servers.stop(toServerName(namespace, name));
    },
    remove: async (namespace, name) => {
      provided.delete(toServerName(namespace, name));
      await servers.wipe(toServerName(namespace, name));
    },
  };
}
