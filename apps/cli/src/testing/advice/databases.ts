/** The cases of advice.slow.test.ts for databases. */
import type { Schemas } from '@windlass/api-client';
import { eventually } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { formatSteps } from '../../text/next-steps.ts';
import {
  createDatabase,
  deploy,
  follow,
  followWhy,
  kubectl,
  run,
  shop,
  sql,
  start,
  succeed,
  url,
  waitOptions,
  why,
} from './stack.ts';

/** SQL that changes a record. While the lease lasts, no worker corrects it. */
function toUpdate(name: string, columns: string, leaseHours: number): string {
  return `UPDATE databases SET ${columns}, leases = leases + 1,
            leased_until = now() + ${leaseHours} * interval '1 h' WHERE name = '${name}.${shop}'`;
}

export function testDatabaseAdvice(): void {
  it('suggests retrying an operation only if the retry would be accepted', async () => {
    const annotate = `annotate --overwrite postgres ${await createDatabase('failing')} stand-in.windlass.dev/operations`;
    await kubectl(`${annotate}=failed`);
    const failure = await run('ada', 'db restart failing');
    const retry = /windlass (db retry .*)/.exec(failure)?.[1] ?? '';
    const again = await run('ada', retry);
    expect(again).toContain('Fix the cause first');
    expect(again).not.toContain('windlass db retry');
    await kubectl(`${annotate}-`);
    await succeed('ada', 'db halt failing');
    expect(await followWhy('failing', /restart operation failed/)).toEqual([
      `get events database/failing -n ${shop}`,
    ]);
    await follow('ada', await run('ada', 'db restart failing'));
    await follow('ada', failure);
  });

  it('recreates a missing database, makes a missed backup, and verifies it', async () => {
    const resource = await createDatabase('lost');
    await kubectl(`delete postgres ${resource}`);
    await why('ada', 'lost', /Missing/);
    expect(await run('ada', 'get drift lost')).toContain(
      `next: windlass db recreate lost -n ${shop}`,
    );
    await followWhy('lost', /windlass db recreate/);
    await followWhy('lost', /No backups/, { only: /0 3/ });
    await sql(`UPDATE databases SET backups_read_at = now(), backup_schedule_since = now() - interval '5 days'
                WHERE name = 'lost.${shop}'`);
    await followWhy('lost', /backups are missing/);
    await sql(`UPDATE databases SET restore_failed_at = now() WHERE name = 'lost.${shop}'`);
    await followWhy('lost', /could not be restored/, { only: /verify/ });
    expect(await run('ada', 'why lost')).not.toContain('could not be restored');
    await sql(`UPDATE databases SET verify_every_days = 1, verify_since = now() - interval '3 days',
                      verify_at = now() + interval '1 day', last_restored_at = NULL
                WHERE name = 'lost.${shop}'`);
    await followWhy('lost', /restore test is overdue/);
    await succeed('ada', 'db schedule-verify lost --verify-every-days none');
  });

  it('has advice for each health, and for each problem with the archive', async () => {
    await succeed('ada', `db create ailing --engine postgres --backup-schedule none -n ${shop}`);
    for (const [expected, columns] of [
      [/Healthy for/, `health = 'healthy'`],
      [/not being backed up/, `archiving_fails_since = now() - interval '1 h'`],
      [
        /store is missing/,
        `archiving_fails_since = NULL, backup_store = 'a', backup_store_missing = true`,
      ],
      [/Halted for/, `health = 'halted', backup_store = NULL`],
      [/Provisioning for/, `health = 'provisioning'`],
      [/Unknown for/, `health = 'unknown'`],
      [/Degraded for/, `health = 'degraded'`],
      [/Unhealthy for/, `health = 'unhealthy'`],
    ] as const) {
      const setUp = toUpdate('ailing', `${columns}, health_since = now() - interval '5 min'`, 1);
      const commands = await followWhy('ailing', expected, { setUp });
      expect(commands.join()).not.toContain('db backup');
    }
  });

  it('grows a full disk', async () => {
    await createDatabase('stuffed');
    // Without a lease, so that a worker can carry out the advice.
    const setUp = toUpdate('stuffed', `health = 'unhealthy', health_reason = 'DiskFull'`, 0);
    expect(await followWhy('stuffed', /The disk is full/, { setUp })).toEqual([
      `db grow stuffed --storage 15Gi -n ${shop}`,
    ]);
  });

  it('grows a disk that fills, and has advice for exhausted connections', async () => {
    await createDatabase('crowded');
    const readAt = new Date().toISOString();
    const sizes = { capacityBytes: 100, dataBytes: 85, walBytes: 0, unarchivedBytes: 0 };
    const disk = { ...sizes, readAt, instance: 'crowded-1', usedPercent: 85, slot: null };
    const attempt = { checkedAt: readAt, validMs: 3_600_000, storage: '10Gi', problem: null };
    const setUsage = (exhaustedAt: string | null) => {
      const usage = JSON.stringify({ ...attempt, disk, activity: null, exhaustedAt });
      return sql(`UPDATE databases SET usage = '${usage}' WHERE name = 'crowded.${shop}'`);
    };
    await setUsage(readAt);
    await followWhy('crowded', /All connections are in use/, { only: /^get / });
    expect(await run('ada', 'get database crowded')).toMatch(
      /Disk .*85%.*\nConnections +all in use/,
    );
    await setUsage(null);
    await followWhy('crowded', /The disk is 85% full/, { only: /grow/ });
    expect(await run('ada', 'why crowded')).not.toContain('85%');
  });

  it('suggests no backup schedule without the plugin', async () => {
    await createDatabase('bare');
    await why('ada', 'bare', /No backups/);
    await sql(toUpdate('bare', `operator = 'cloudnative-pg'`, 1));
    const output = await why('ada', 'bare', /Barman Cloud plugin|ObjectStore/);
    const status = await eventually(async () => {
      // The text has one line for all databases without backups.
      const overview: Schemas['Overview'] = JSON.parse(await run('ada', 'status -o json'));
      const text = overview.problems
        .flatMap((each) => formatSteps(each.next, { url, context: null }, each))
        .join('\n');
      expect(text).toContain('why database/bare');
      return text;
    }, waitOptions);
    expect(output + status).not.toMatch(/schedule-backups bare .*0 3/);
    await sql(toUpdate('bare', `operator = 'kubedb'`, 0));
    await follow('ada', status, /^why database\/bare/);
    await follow('ada', output);
    expect(await run('ada', 'why bare')).not.toContain('No backups');
  });

  it('adopts a database without a record, and gives it up when its resource is gone', async () => {
    await why('admin', 'unknown-databases', /db adopt/);
    const rejection = await run('ada', `db create stray --engine postgres -n ${shop}`);
    await eventually(() => follow('admin', rejection));
    await kubectl('delete postgres stray');
    expect(await followWhy('stray', /db unadopt/)).toEqual([`db unadopt stray -n ${shop}`]);
  });

  it("rotates a database's password instead of setting its secret", async () => {
    const secret = `${await createDatabase('locked')}-auth`;
    const output = await run('ada', `secret set ${secret} password -n ${shop}`, 'new');
    expect(output).toContain('belongs to a database');
    await follow('ada', output.replace(`locked -n ${shop}`, '$& --no-wait'));
  });

  it('leads from a failing deployment to its halted database', async () => {
    await createDatabase('asleep');
    const env = [{ name: 'DB', database: { name: 'asleep', key: 'host' } }];
    const file = { deployment: 'client', namespace: shop, image: 'a:1', env };
    await succeed('ada', 'apply -f -', JSON.stringify(file));
    await succeed('ada', 'db halt asleep');
    const setUp = `UPDATE deployments SET health = 'Degraded', health_reason = 'NotReady'
                    WHERE identifier = 'client.${shop}'`;
    await followWhy('client', /its database asleep.*next: windlass why/s, { setUp, only: /^why/ });
    const commands = await followWhy('asleep', /This affects client/);
    expect(commands).toContain(`db resume asleep -n ${shop}`);
  });

  it('keeps the data of a deleted database', async () => {
    await createDatabase('kept');
    await succeed('ada', 'db protect kept');
    await follow('ada', await run('ada', 'db delete kept --yes'));
    await succeed('ada', 'db delete kept --yes');
    const taken = await run('ada', `db create kept --engine mysql -n ${shop}`);
    expect(taken).not.toContain('--delete-data');
    expect(await follow('ada', taken, /^$/)).toEqual(await followWhy('kept', /Deleted/));
  });

  it('offers to halt a database if deleting it would remove its data', async () => {
    await Promise.all([createDatabase('volatile'), deploy('volatile')]);
    // The cluster only simulates KubeDB.
    await sql(toUpdate('volatile', `operator = 'cloudnative-pg'`, 1));
    const rejection = await run('ada', 'db delete volatile --yes');
    const file = 'database: volatile\n---\ndeployment: volatile';
    expect(await start('ada', `delete -f - --yes -n ${shop}`, file)).toMatchObject({
      code: 0,
      stdout: `deployment volatile in ${shop} deleted\n`,
      stderr: expect.stringMatching(
        /not deleted.*db halt volatile.*db delete volatile --delete-data/s,
      ),
    });
    await sql(toUpdate('volatile', `operator = 'kubedb'`, 0));
    expect(await follow('ada', rejection)).toHaveLength(2);
  });

  it('cancels a stuck operation, and a pending deletion', async () => {
    const resource = await createDatabase('leaving');
    await kubectl(`annotate postgres ${resource} stand-in.windlass.dev/operations=stuck`);
    await follow('ada', await run('ada', 'db restart leaving --timeout 1s'));
    const setUp = `UPDATE database_operations SET started_at = now() - interval '5 min'
                    WHERE status = 'running' AND database_id IN (SELECT id FROM databases WHERE name = 'leaving.${shop}')`;
    await sql(setUp);
    expect(await run('ada', 'get operations leaving')).toMatch(/\nnext: windlass db cancel /);
    await followWhy('leaving', /stuck.*db cancel/s, { setUp, only: /^(db cancel|get) / });
    // No worker can begin the deletion while it seems to be leased.
    await sql(
      `UPDATE databases SET leases = leases + 1, leased_until = now() + interval '1 h' WHERE name = 'leaving.${shop}'`,
    );
    await succeed('ada', 'db delete leaving --yes --no-wait');
    const again = await run('ada', `delete -f - -y -n ${shop} --timeout 0.1s`, 'database: leaving');
    expect(again).toContain('Timed out');
    expect(await follow('ada', await run('ada', 'db protect leaving'))).toHaveLength(1);
  });
}
