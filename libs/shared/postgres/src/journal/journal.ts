/** The journal: all methods of its contract, bound to a pool. */

import { createBinder } from '../bind.ts';
import type { Postgres } from '../connect.ts';
import { audit } from './audit.ts';
import type { Journal } from './contract.ts';
import { listAudit } from './list-audit.ts';
import { outboxLag } from './outbox-lag.ts';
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
    outboxLag: bound(outboxLag),
    prune: bound(prune),
  };
}
