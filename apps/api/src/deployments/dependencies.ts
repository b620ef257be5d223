/** The dependencies of the deployment endpoints. app.ts provides them. */
import type { PreflightSources } from '@windlass/deployment-cluster';
import type {
  DatabaseConnections,
  DeploymentNames,
  DeploymentSpec,
  ManifestSettings,
  PolicyContext,
  SafetyPolicy,
} from '@windlass/deployment-model';
import type { RestoreOptions } from '@windlass/deployment-model/diagnosis';
import type { DeadLetterStore, Quota, RequestStore } from '@windlass/deployment-store';
import type { WindlassError } from '@windlass/errors';
import type { KubeClient } from '@windlass/kube';
import type { RecoveryStore, Transaction } from '@windlass/postgres';
import type { Scope } from '@windlass/team-model';
import type { Journal } from '@windlass/team-store';
import type { Slots } from '../common/http/slots.ts';
import type { WaitSlots } from '../common/use-cases/wait-slots.ts';
import type { GraphReader } from '../graphs/reader.ts';
import type { LogStreams } from '../logs/log-streams.ts';
import type { UsedDatabase } from './schemas/deployment.ts';

export type DeploymentDeps = {
  readonly requests: RequestStore;
  readonly deadLetters: DeadLetterStore;
  /** The ID of this installation, which the worker writes to the objects that it creates. */
  readonly installation: () => Promise<string>;
  readonly journal: Pick<Journal, 'audit' | 'auditIf'>;
  readonly recovery: Pick<RecoveryStore, 'listUnknown'>;
  /** Null without access to a cluster. */
  readonly kube: KubeClient | null;
  readonly waits: WaitSlots;
  readonly dryRuns: Slots;
  readonly manifestSettings: ManifestSettings;
  readonly logStreams: LogStreams;
  readonly readGraphs: GraphReader;
  /** Call after a commit. Wakes a worker, and all clients that wait for changes. */
  readonly onCommitted: (changed: Readonly<Record<'identifier' | 'namespace', string>>) => void;
  readonly admission: (
    spec: DeploymentSpec,
    names: DeploymentNames,
    context: PolicyContext,
  ) => WindlassError | null;
  /**
   * Used for the adoption checks that `admission` doesn't cover: namespace and pod spec.
   */
  readonly policy: SafetyPolicy;
  /**
   * The owners of the databases that these Secrets, accounts, volume claims or Services belong to.
   * A deployment must not use those of another user, or take the name of such a Service.
   */
  readonly readDatabaseOwners: (
    namespace: string,
    objectNames: readonly string[],
    tx?: Transaction,
  ) => Promise<ReadonlyMap<string, readonly { userId: string; name: string }[]>>;
  /** How to connect to these databases, if they are in the scope. Contains no passwords. */
  readonly readDatabaseConnections: (
    scope: Scope,
    names: readonly string[],
    deploymentNamespace: string,
    tx?: Transaction,
  ) => Promise<DatabaseConnections>;
  /** The databases in the scope that these Secrets and Services, as `NAME.NAMESPACE`, belong to. */
  readonly readUsedDatabases: (
    scope: Scope,
    references: readonly string[],
  ) => Promise<ReadonlyMap<string, UsedDatabase>>;
  readonly findDatabase: PreflightSources['findDatabase'];
  readonly backupSecret: PreflightSources['backupSecret'];
  readonly ignoreIngressAddress: PreflightSources['ignoreIngressAddress'];
  /** How these databases can be restored, if they are in the scope. */
  readonly readRestoreOptions: (
    scope: Scope,
    names: readonly string[],
    deploymentNamespace: string,
  ) => Promise<RestoreOptions>;
  readonly defaultNamespace: string;
  readonly quota: Quota;
  readonly reservedHosts: readonly string[];
  readonly openRevisionsMax: number;
  readonly nowMs: () => number;
};
