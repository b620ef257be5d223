/** The operator's `Cluster` resource, with the fields that the stand-in reads. */
import type { KubeObject, ObjectCondition, Resource } from '@windlass/kube';

export type Parameters = Readonly<Record<string, string>>;

export type Cluster = KubeObject & {
  readonly spec?: {
    readonly postgresql?: { readonly parameters?: Parameters };
    readonly bootstrap?: {
      readonly initdb?: {
        readonly database?: string;
        readonly secret?: { readonly name?: string };
      };
    };
  };
  readonly status?: {
    readonly phase?: string;
    /** A pod's name. Only instance managers write it. */
    readonly currentPrimary?: string;
    /** A pod's name, or `pending` during a failover. Only the operator writes it. */
    readonly targetPrimary?: string;
    readonly timelineID?: number;
    /** SHA-256 of the operator's program. Instance managers are a copy of this program. */
    readonly cloudNativePGOperatorHash?: string;
    readonly instancesReportedState?: Readonly<Record<string, { readonly ip?: string }>>;
    readonly secretsResourceVersion?: { readonly applicationSecretVersion?: string };
    readonly conditions?: readonly ObjectCondition[];
  };
};

export const clusters: Resource<Cluster> = {
  group: 'postgresql.cnpg.io',
  version: 'v1',
  plural: 'clusters',
  kind: 'Cluster',
  namespaced: true,
};

/** The phases that instance managers read or write. */
export const Phase = {
  Healthy: 'Cluster in healthy state',
  ApplyingConfiguration: 'Applying configuration',
  RestartingInPlace: 'Primary instance is being restarted in-place',
} as const;
export type Phase = (typeof Phase)[keyof typeof Phase];

export const clusterLabel = 'cnpg.io/cluster';
export const instanceSelector = 'cnpg.io/podRole=instance';
export const logEvents = { retry: 'cloudnative_pg_retry', failed: 'cloudnative_pg_failed' };
export const fieldManager = 'cloudnative-pg-stand-in';

export function getParameters(cluster: Cluster): Parameters {
  return cluster.spec?.postgresql?.parameters ?? {};
}
