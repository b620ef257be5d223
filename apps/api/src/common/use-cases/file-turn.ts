/**
 * How the dry run of a document learns what the earlier documents of its file would do. Read next:
 * ../../files/check-documents.ts, which connects the turns.
 */
import type { Effects } from '@windlass/deployment-model';
import type { KubeClient } from '@windlass/kube';
import type { QuotaAmounts } from '@windlass/kube-model';

/** What documents would leave in one namespace. */
export type NamespaceEffects = Effects & {
  /** How much more of its ResourceQuotas they would use. */
  readonly quotaIncreases: QuotaAmounts;
  /** The same without the room that databases free. */
  readonly databaseIncreases: QuotaAmounts;
};

export const noEffects: NamespaceEffects = {
  claims: [],
  serviceAccounts: [],
  claimUsers: [],
  quotaIncreases: {},
  databaseIncreases: {},
};

/** What one document adds. Without a field, it adds nothing of that kind. */
export type OwnEffects = {
  /** Including those of the earlier documents. */
  readonly objects?: Effects;
  readonly quotaIncreases?: QuotaAmounts;
  /** What it also uses while it is in progress. */
  readonly quotaSurge?: QuotaAmounts;
  readonly isDatabase?: true;
};

export type FileTurn = {
  /** Resolves once the earlier documents of its namespace have passed their effects on. */
  readonly earlier: Promise<NamespaceEffects>;
  /** Call it early, because the next document waits for it. Only the first call counts. */
  readonly pass: (own: OwnEffects) => void;
  /** Reads each object once for the whole file. */
  readonly cachedKube: KubeClient;
  /** The long names of the databases that the file creates without data. */
  readonly emptyDatabases: readonly string[];
  /** Whether another deployment still has one of its addresses. */
  readonly takesAddress: boolean;
};
