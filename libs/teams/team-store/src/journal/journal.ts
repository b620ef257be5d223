/** The journal: its functions, bound to a pool. */

import type { Postgres } from '@windlass/postgres';
import {
  bindAll,
  fromJson,
  listServerRisks,
  lockName,
  type Queryable,
} from '@windlass/postgres/sql';
import type { Actor } from '@windlass/team-model';
import type { AuditData, NewAuditEntry } from './contract.ts';
import { listAudit } from './list-audit.ts';
import { claimPruning, measureSizeBytes, prune, pruneAudit } from './prune.ts';
import { pruneDeleted } from './prune-deleted.ts';
import { readActivity } from './read-activity.ts';

export type Journal = ReturnType<typeof createJournal>;

export function createJournal(postgres: Postgres) {
  const methods = { listAudit, audit, auditIf, readActivity, listServerRisks };
  const retention = { measureSizeBytes, claimPruning, prune, pruneAudit, pruneDeleted };
  return { ping: postgres.ping, ...bindAll(postgres, { ...methods, ...retention }) };
}

/** The entries of a pipeline start with its actor, commit and run. */
export function formatAuditDetail({ pipeline }: Actor, detail?: string): string | null {
  return [pipeline, detail].filter(Boolean).join('; ') || null;
}

/** Adds actions that changed no row here, such as denials and reads of logs. */
async function audit(
  { prisma }: { readonly prisma: Queryable },
  entry: NewAuditEntry,
): Promise<void> {
  const { userId, role, action, target, namespace, revision, outcome, remoteAddress } = entry;
  const { data, resources = [] } = entry;
  const detail = formatAuditDetail(entry, entry.detail);
  const row = { userId, role, action, target, namespace, revision, outcome, remoteAddress };
  const json = { ...(data && { data }), ...(resources.length > 0 && { resources }) };
  await prisma.auditLog.createMany({ data: { ...row, detail, ...json } });
}

/**
 * Adds the entry if `isWanted` agrees, which gets the `data` of the accepted entries with the same
 * action and target. Such calls take turns, so each one sees those before it.
 */
function auditIf(
  { prisma }: Postgres,
  entry: NewAuditEntry,
  since: Date,
  isWanted: (recent: readonly AuditData[]) => boolean,
) {
  const { action, target } = entry;
  const where = { action, target, outcome: 'accepted', at: { gte: since } };
  return prisma.$transaction(async (tx) => {
    await lockName(tx, `${action} ${target}`);
    const recent = await tx.auditLog.findMany({ where });
    if (isWanted(recent.map(({ data }) => fromJson(data)))) await audit({ prisma: tx }, entry);
  });
}
