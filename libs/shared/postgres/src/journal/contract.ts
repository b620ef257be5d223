/**
 * The journal of deployments and databases: the outbox that wakes workers, the feed for server-sent
 * events, and the audit trail. Each row has a kind, because a deployment and a database can have
 * the same name.
 *
 * The statements of the other stores write these rows, in the same transaction as the change.
 */
import type { Page, PageInput, Role, Scope } from '../contract.ts';

export const SubjectKind = { Deployment: 'deployment', Database: 'database' } as const;
export type SubjectKind = (typeof SubjectKind)[keyof typeof SubjectKind];

export type AuditRecord = {
  readonly id: string;
  readonly at: Date;
  readonly userId: string;
  readonly role: Role;
  /** The action and the kind of its target, such as `request.create` or `database.delete`. */
  readonly action: string;
  readonly target: string;
  /** The target's namespace. Null for denials and old entries, which only their user sees. */
  readonly namespace: string | null;
  readonly revision: number | null;
  readonly outcome: string;
  readonly remoteAddress: string | null;
  /** Details that are recorded nowhere else, such as the reason for a force-release. */
  readonly detail: string | null;
};

export type NewAuditEntry = Omit<AuditRecord, 'id' | 'at' | 'detail'> & {
  readonly detail?: string;
};

/** An entry of the feed for server-sent events. */
export type ActivityRecord = {
  /** Opaque. Only the store can sort it. Used as the SSE id. */
  readonly id: string;
  /** Who created the deployment or database. */
  readonly userId: string;
  /** Null in old entries, which only their user sees. */
  readonly namespace: string | null;
  readonly kind: SubjectKind;
  /** Name of the deployment or database. */
  readonly identifier: string;
  /** The request, or the operation on a database. */
  readonly request: string | null;
  readonly type: ActivityType;
  readonly data: Readonly<Record<string, unknown>>;
  readonly at: Date;
};

export const ActivityType = {
  RequestCreated: 'request.created',
  RequestChanged: 'request.changed',
  RequestSucceeded: 'request.succeeded',
  RequestFailed: 'request.failed',
  DeploymentChanged: 'deployment.changed',
  DeploymentDeleted: 'deployment.deleted',
  OperationChanged: 'operation.changed',
  DatabaseChanged: 'database.changed',
} as const;
export type ActivityType = (typeof ActivityType)[keyof typeof ActivityType];

export type ActivityFilter = {
  readonly kind?: SubjectKind;
  readonly request?: string;
  readonly identifier?: string;
};

/** A wake-up message for a worker, to be published. */
export type OutboxRow = {
  /** Used as the Nats-Msg-Id. */
  readonly id: string;
  readonly kind: SubjectKind;
  /** Name of the Deployment, or of the database's resource. */
  readonly identifier: string;
  readonly request: string;
  /** 0 for databases, which have no revisions. */
  readonly revision: number;
  readonly traceparent: string | null;
  readonly createdAt: Date;
};

export type AuditFilter = {
  readonly user?: string;
  readonly target?: string;
  /** Inclusive. */
  readonly since?: Date;
  readonly namespaces?: readonly string[];
};

export type IsWanted = (details: readonly string[]) => boolean;

export type Journal = {
  /** Resolves if changes can be saved. Otherwise, its error has the reason. */
  readonly ping: () => Promise<void>;
  readonly listAudit: (
    scope: Scope,
    filter: AuditFilter,
    page: PageInput,
  ) => Promise<Page<AuditRecord>>;
  /** Adds actions that changed no row here, such as denials and reads of logs. */
  readonly audit: (entry: NewAuditEntry) => Promise<void>;
  /**
   * Adds the entry if `isWanted` agrees, which gets the details of the accepted entries with the same
   * action and target. Such calls take turns, so each one sees those before it.
   */
  readonly auditIf: (entry: NewAuditEntry, since: Date, isWanted: IsWanted) => Promise<void>;
  /** The feed after an ID, oldest first. Null = from now on: this only returns the newest ID. */
  readonly readActivity: (
    scope: Scope,
    filter: ActivityFilter,
    afterId: string | null,
    limit: number,
  ) => Promise<{
    readonly items: readonly ActivityRecord[];
    readonly lastId: string;
    readonly gap: boolean;
  }>;
  /**
   * Locks up to `limit` unsent rows (SKIP LOCKED), passes them to `publish`, and marks those whose
   * IDs it returns as sent. Returns how many rows were locked and sent.
   *
   * @param afterId skips the rows up to this one
   */
  readonly relayOutbox: (
    limit: number,
    publish: (rows: readonly OutboxRow[]) => Promise<readonly string[]>,
    afterId?: string,
  ) => Promise<{ readonly locked: number; readonly sent: number }>;
  /** Age of the oldest unsent row in milliseconds (0 = none), and the number of unsent rows. */
  readonly outboxLag: () => Promise<{ readonly oldestMs: number; readonly unsent: number }>;
  /** Deletes sent outbox rows and activity older than these ages, in limited batches. */
  readonly prune: (ages: {
    readonly outboxMs: number;
    readonly activityMs: number;
  }) => Promise<number>;
};
