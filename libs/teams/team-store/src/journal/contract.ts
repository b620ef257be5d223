/**
 * The journal of deployments and databases: the feed for server-sent events, and the audit trail.
 * Each entry of the feed has a kind, because a deployment and a database can have the same name.
 *
 * The statements of the other stores write these rows, in the same transaction as the change.
 */

import type { SubjectKind } from '@windlass/postgres';
import type { Actor, Role } from '@windlass/team-model';

export type AuditRecord = {
  readonly id: string;
  readonly at: Date;
  readonly userId: string;
  readonly role: Role;
  /** The action and the kind of its target, such as `request.create` or `database.delete`. */
  readonly action: string;
  readonly target: string;
  /** The target's namespace. Null if the user has no access to it: then its team sees no entry. */
  readonly namespace: string | null;
  readonly revision: number | null;
  readonly outcome: string;
  readonly remoteAddress: string | null;
  /** Details that are recorded nowhere else, such as the reason for a force-release. */
  readonly detail: string | null;
  /**
   * The existing resources that a rejection was about. If the entry has a namespace, they are all in
   * it. Otherwise, only admins and viewers get them, because the user must not learn what exists.
   */
  readonly resources: readonly AuditedResource[];
};

/** `name` is a short name, such as `orders`, or the target of a secret or lock, such as `shop/key`. */
export type AuditedResource = { readonly name: string; readonly namespace: string };

export type NewAuditEntry = Omit<AuditRecord, 'id' | 'at' | 'detail' | 'resources'> &
  Actor & {
    readonly resources?: readonly AuditedResource[];
    readonly detail?: string;
    /** What `detail` says, for `auditIf`. */
    readonly data?: AuditData;
  };

/** An entry of the feed for server-sent events. */
export type ActivityRecord = {
  /** Opaque. Only the store can sort it. Used as the SSE id. */
  readonly id: string;
  /** Who created the deployment or database. */
  readonly userId: string;
  readonly namespace: string;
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
  /** The long form also finds a plain identifier in that namespace. */
  readonly identifier?: string;
  /** Omits earlier records. By PostgreSQL's clock. */
  readonly since?: Date;
};

export type AuditFilter = {
  readonly user?: string;
  /** `web.shop` also finds `web` in `shop`, and `web` finds it in every namespace. */
  readonly target?: string;
  /** Inclusive. */
  readonly since?: Date;
  readonly namespaces?: readonly string[];
};

export type AuditData = Readonly<Record<string, string | null>>;
