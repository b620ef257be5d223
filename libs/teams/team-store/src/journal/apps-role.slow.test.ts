import { connectPostgres } from '@windlass/postgres';
import { migrate } from '@windlass/postgres/migrate';
import { alice, quietLog } from '@windlass/postgres/testing';
import { createMetrics } from '@windlass/telemetry';
import { queryOnce, testPostgres } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { createJournal } from './journal.ts';

it('gives the apps a role that can add to the audit trail and prune it, but not unlock it', async () => {
  const database = await testPostgres({ migrated: false });
  onTestFinished(database.drop);
  const url = new URL(database.url);
  url.username = `apps-${crypto.randomUUID()}`;
  for (const password of ['first', "it's new"]) {
    url.password = password;
    await migrate({ databaseUrl: database.url, log: quietLog, appsDatabaseUrl: url.href });
  }
  const query = (text: string) => queryOnce(url.href, text);
  await queryOnce(database.url, 'CREATE TABLE later ()');
  await query('TABLE later');
  const metrics = createMetrics('api');
  const postgres = await connectPostgres({
    url: url.href,
    poolMax: 2,
    tls: null,
    log: quietLog,
    metrics,
  });
  onTestFinished(postgres.close);
  await postgres.ping();
  const entry = { action: 'a', target: 'a', namespace: 'a', revision: 1, outcome: 'a', data: {} };
  const journal = createJournal(postgres);
  await journal.audit({ ...alice, ...entry });
  await queryOnce(
    database.url,
    `INSERT INTO audit_log (user_id, role, action, target, outcome, at)
     SELECT 'a', 'user', 'a', 'a', 'a', now() - days * interval '1 day' FROM unnest(ARRAY[364, 366]) days`,
  );
  expect(await journal.pruneAudit()).toBe(1);
  for (const text of [
    'ALTER TABLE audit_log DISABLE TRIGGER USER',
    'DROP FUNCTION reject_change CASCADE',
    'SET session_replication_role = replica',
    'DELETE FROM audit_log',
    "DELETE FROM audit_log WHERE at < now() - interval '363 days'",
    "CREATE OR REPLACE FUNCTION audit_retention() RETURNS interval LANGUAGE sql RETURN interval '0'",
    'DROP FUNCTION audit_retention CASCADE',
    'INSERT INTO audit_log (id) VALUES (9)',
    "INSERT INTO audit_log (at) VALUES ('2020-01-01')",
  ])
    await expect(query(text)).rejects.toMatchObject({ code: '42501' });

  await migrate({ databaseUrl: database.url, log: quietLog, auditRetentionDays: 30 });
  expect(await journal.pruneAudit()).toBe(1);
});
