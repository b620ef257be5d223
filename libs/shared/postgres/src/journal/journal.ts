/** The journal: all methods of its contract, bound to a pool. */

import { createBinder } from '../bind.ts';
import type { Postgres } from '../connect.ts';
import { type Queryable, queryOne } from '../query.ts';
import type { IsWanted, Journal, NewAuditEntry } from './contract.ts';
import { listAudit } from './list-audit.ts';
import { prune } from './prune.ts';
import { readActivity } from './read-activity.ts';
import { relayOutbox } from './relay-outbox.ts';

export function createJournal(postgres: Postgres): Journal {
  const bound = createBinder(postgres);
  return {
    ping: postgres.ping,
    listAudit: bound(listAudit),
    audit: bound(audit),
    auditIf: bound(auditIf),
    readActivity: bound(readActivity),
    relayOutbox: bound(relayOutbox),
    outboxLag: bound(readOutboxLag),
    prune: bound(prune),
  };
}

async function audit(
  { prisma }: { readonly prisma: Queryable },
  entry: NewAuditEntry,
): Promise<void> {
  const { userId, role, action, target, namespace, revision, outcome, remoteAddress } = entry;
  const data = { userId, role, action, target, namespace, revision, outcome, remoteAddress };
  await prisma.auditLog.createMany({ data: { ...data, detail: entry.detail ?? null } });
}

function auditIf({ prisma }: Postgres, entry: NewAuditEntry, since: Date, isWanted: IsWanted) {
  const { action, target } = entry;
  const where = { action, target, outcome: 'accepted', at: { gte: since } };
  return prisma.$transaction(async (tx) => {
    const lock = 'SELECT pg_advisory_xact_lock(hashtextextended($1, 0))';
    await tx.$executeRawUnsafe(lock, `${action} ${target}`);
    const recent = await tx.auditLog.findMany({ where });
    if (isWanted(recent.map(({ detail }) => detail ?? ''))) await audit({ prisma: tx }, entry);
  });
}

async function readOutboxLag({ prisma }: Postgres): ReturnType<Journal['outboxLag']> {
  const row = await queryOne<{ readonly oldestMs: number | null; readonly unsent: number }>(
    prisma,
    lagStatement,
  );
  return { oldestMs: Math.max(0, Math.round(row?.oldestMs ?? 0)), unsent: row?.unsent ?? 0 };
}

const lagStatement = `
SELECT (extract(epoch FROM now() - min(created_at)) * 1000)::double precision AS "oldestMs",
       count(*)::int AS unsent
  FROM outbox
 WHERE sent_at IS NULL`;
