/** What the steps of apply-file.ts pass to each other. */
import type { AcceptedPut, DatabaseRecord } from '@windlass/database-store';
import type { DeploymentSpec } from '@windlass/deployment-model';
import type { ChangeOutcome, RequestRecord } from '@windlass/deployment-store';
import type { WindlassError } from '@windlass/errors';
import type { Command } from '../common/use-cases/command.ts';
import type { PreparedPut } from '../databases/put.ts';
import type { DeploymentDeps } from '../deployments/dependencies.ts';
import type { Document, Permit } from './authorize-documents.ts';

/** A request for a file, after step 1. */
export type FileRequest = {
  /** Its caller has the scope of all documents. */
  readonly command: Command;
  /** Generated if the client has sent none. */
  readonly key: string;
  readonly payloadHash: string;
  /** In the order of `sortDocuments`. */
  readonly documents: readonly Document[];
  /** Those of `assumeDeleted`. */
  readonly deletions: readonly Permit[];
  readonly sources: readonly string[];
  readonly allowUnchecked: boolean;
  readonly runJobs: boolean | null;
};

/** What step 2 has read. Both passes share it, so a new database keeps its random resource name. */
export type Prepared = {
  /** With a client for the cluster that has the certificates in its cache. */
  readonly deployments: DeploymentDeps;
  /** By the document's index. */
  readonly databases: ReadonlyMap<number, PreparedPut | WindlassError>;
  /** By the document's index: the revision from which the cluster differs. */
  readonly drift: ReadonlyMap<number, number>;
};

export type WrittenDeployment = {
  readonly kind: 'deployment';
  /** `taken-over`: its newest revision has this spec, and has waited for an earlier file until now. */
  readonly action: 'created' | 'updated' | 'taken-over' | 'unchanged';
  /** After the write. */
  readonly request: RequestRecord;
  /** The newest revision before the write. Null for a new deployment. */
  readonly previousRevision: number | null;
  /** The spec that was applied last. */
  readonly applied: DeploymentSpec | null;
  /** What the cluster must check, unless it is created or unchanged. */
  readonly planned: Extract<ChangeOutcome, { kind: 'planned' }> | null;
  /** The indexes of the documents that give up addresses for it. */
  readonly takesHostsFrom: readonly number[];
  readonly suspendedJobs: readonly string[];
};

export type WrittenDatabase = {
  readonly kind: 'database';
  readonly put: AcceptedPut;
  /** As it is after its operations. */
  readonly projected: DatabaseRecord;
};

export type Outcome =
  | WrittenDeployment
  | WrittenDatabase
  | { readonly kind: 'rejected'; readonly error: WindlassError }
  /** It needs a database that is rejected, which is all that can be said about it. */
  | { readonly kind: 'skipped' };

export type Written = Outcome & { readonly document: Document };

export type Deletion = {
  readonly permit: Permit;
  readonly planned: Extract<ChangeOutcome, { kind: 'planned' }>;
};

export type Pass = {
  readonly deletions: readonly Deletion[];
  readonly written: readonly Written[];
};

export type WriteInput = {
  readonly file: FileRequest;
  readonly prepared: Prepared;
  readonly document: Document;
  readonly earlier: readonly Written[];
};
