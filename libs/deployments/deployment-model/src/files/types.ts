/** The record of an accepted file. It is stored as JSON, so never rename a field or a reason. */

export type DocumentKind = 'deployment' | 'database';

/** Why a deployment waits for another document. The descriptions are part of the OpenAPI document. */
export const waitReasons = {
  database: 'It may use that database.',
  release: 'That deployment runs a release command.',
  object: 'That deployment creates its volume claim or service account.',
  host: 'That deployment gives up its host.',
  claim: 'That deployment stops mounting its volume claim.',
  dependsOn: 'Its `dependsOn` names that document.',
  quota: 'The ResourceQuota has no room for both rollouts.',
} as const;
export type WaitReason = keyof typeof waitReasons;

export type Prerequisite = {
  /** The position of the other document in the request. */
  readonly index: number;
  readonly kind: DocumentKind;
  readonly name: string;
  /** `healthy` includes a deployment without replicas, and a degraded database. */
  readonly until: 'applied' | 'healthy';
  readonly reason: WaitReason;
};

/** What a revision waits for. No worker applies it before these are met. */
export type Waiting = {
  /** The ID of the file. A later file with the same spec takes the revision over. */
  readonly file: string;
  readonly prerequisites: readonly Prerequisite[];
};

type Entry = {
  /** The position of the document in the request. */
  readonly index: number;
  /** The stored name: `web` or `web.shop`. */
  readonly name: string;
  readonly namespace: string;
  /** Whether this file has added a revision, an operation or a setting. */
  readonly changed: boolean;
};

export type DeploymentEntry = Entry & {
  readonly kind: 'deployment';
  readonly request: string;
  /** The revision that has the document's spec. */
  readonly revision: number;
  /**
   * The first revision that undoing the file would take back. It is older than the file if this
   * continues a file that hasn't succeeded. Null if there is nothing to undo.
   */
  readonly firstRevision: number | null;
  readonly waitsFor: readonly Prerequisite[];
};

export type DatabaseEntry = Entry & {
  readonly kind: 'database';
  readonly id: string;
  /** An optional one was open before, and the file corrects or drops it. So it may be superseded. */
  readonly operations: readonly { readonly id: string; readonly isOptional: boolean }[];
};

export type FileEntry = DeploymentEntry | DatabaseEntry;

export type AppliedFile = {
  readonly id: string;
  /** In the order of `sortDocuments`. */
  readonly documents: readonly FileEntry[];
  /** Revisions that still wait at this time fail. */
  readonly deadline: Date;
};
