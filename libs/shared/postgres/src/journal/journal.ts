/** The journal: all methods of its contract, bound to a pool. */

import { createBinder } from '../bind.ts';
import type { Postgres } from '../connect.ts';
import { queryOne } from '../query.ts';
import type { Journal, NewAuditEntry } from './contract.ts';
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
    readActivity: bound(readActivity),
    relayOutbox: bound(relayOutbox),
    outboxLag: bound(readOutboxLag),
    prune: bound(prune),
  };
}

async function audit({ prisma }: Postgres, entry: NewAuditEntry): Promise<void> {
  const { userId, role, action, target, namespace, revision, outcome, remoteAddress } = entry;
  const data = { userId, role, action, target, namespace, revision, outcome, remoteAddress };
  await prisma.auditLog.createMany({ data: { ...data, detail: entry.detail ?? null } });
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
