/** The dependencies of the database endpoints. app.ts provides them. */
import type { DatabaseRecord, DatabaseStore, OperationContext } from '@windlass/database-store';
import type { RequestStore, SecretUserStore } from '@windlass/deployment-store';
import type { KubeClient } from '@windlass/kube';
import type { RecoveryStore } from '@windlass/postgres';
import type { Journal } from '@windlass/team-store';
import type { Slots } from '../common/http/slots.ts';
import type { WaitSlots } from '../common/use-cases/wait-slots.ts';
import type { GraphReader } from '../graphs/reader.ts';
import type { LogStreams } from '../logs/log-streams.ts';
import type { AdoptionAdmission, NamespaceAdmission } from '../tenancy/authorization/namespaces.ts';

export type DatabaseDeps = {
  readonly databases: DatabaseStore;
  readonly listReleaseCommands: RequestStore['listDatabaseReleaseCommands'];
  readonly listUsers: RequestStore['listDatabaseUsers'];
  readonly listSecretUsers: SecretUserStore['list'];
  readonly listRestarts: SecretUserStore['listRestarts'];
  readonly journal: Pick<Journal, 'audit'>;
  readonly recovery: Pick<RecoveryStore, 'listUnknown'>;
  /** Null without access to a cluster. */
  readonly kube: KubeClient | null;
  readonly catalogueDeadlineMs: number;
  readonly waits: WaitSlots;
  /** Shared with the dry runs of deployments. */
  readonly dryRuns: Slots;
  /** The setting BACKUP_ENCRYPTION_SECRET: namespace/name, or null. */
  readonly backupSecret: string | null;
  readonly logStreams: LogStreams;
  readonly readGraphs: GraphReader;
  /** Call after a commit. Wakes a worker, and all clients that wait for changes. */
  readonly onCommitted: (
    database: Pick<DatabaseRecord, 'name' | 'namespace' | 'resourceName'>,
  ) => void;
  readonly namespaceAdmission: NamespaceAdmission;
  readonly adoptionAdmission: AdoptionAdmission;
  readonly allowedExtensions: readonly string[];
  readonly defaultNamespace: string;
  readonly limits: Pick<OperationContext, 'quota' | 'openOperationsMax' | 'deadlineMs'>;
};
