import { required } from '@windlass/base';
import { everything, readMigration } from '@windlass/postgres/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readStatuses } from './status/read-statuses.ts';
import {
  accept,
  finish,
  lease,
  observing,
  openTestStore,
  type TestStore,
} from './testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

async function observe(identifier: string, fields: Parameters<typeof observing>[2]) {
  const { id } = await accept(db.store, identifier);
  await finish(db.store, identifier);
  await db.store.recordObserved(observing(identifier, 1, { requestId: id, ...fields }));
  return { identifier, request: id, revision: 1 };
}

const readDeployment = async (identifier: string) =>
  required(await db.store.getDeployment(everything, identifier), 'the deployment');

const readStatus = async (identifier: string) =>
  required((await readStatuses(db.postgres, everything, [identifier]))[0], 'the status');

const error = {
  code: 'database-not-ready',
  message: 'First.',
  next: [{ action: 'takeover', label: 'Take over', id: 'i-1' }],
} as const;

it('forgets the facts of a health when an older worker replaces its message', async () => {
  await observe('health', { healthMessage: 'First', healthFacts: { quota: 'exceeded' } });
  expect((await readDeployment('health')).healthFacts).toEqual({ quota: 'exceeded' });

  await db.rows(
    `UPDATE deployments SET health_message = 'exceeded quota' WHERE identifier = 'health'`,
  );
  expect((await readDeployment('health')).healthFacts).toEqual({});
});

it('forgets the steps of an error when an older worker replaces its message', async () => {
  await accept(db.store, 'retried');
  await db.store.requeueRevision(await lease(db.store, 'retried'), error, 0, true);
  expect((await readStatus('retried')).revisions[0]?.error).toEqual(error);

  await db.rows(`UPDATE revisions SET error_message = 'Second.' WHERE identifier = 'retried'`);
  expect((await readStatus('retried')).revisions[0]?.error).toEqual({
    code: error.code,
    message: 'Second.',
  });
});

it('keeps the steps of a failed request, also if its message is cut off', async () => {
  await accept(db.store, 'failed');
  const long = { ...error, message: 'x'.repeat(100_000) };
  const outcome = { kind: 'failure', error: long, isDeadLetter: false } as const;
  await db.store.finishRevision({ lease: await lease(db.store, 'failed'), outcome });
  expect((await readStatus('failed')).request.error?.next).toEqual(error.next);
});

it("doesn't add a warning to a revision again in other words", async () => {
  await accept(db.store, 'warned');
  const leased = await lease(db.store, 'warned');
  const first = {
    code: 'claim-kept',
    field: 'volumeClaims',
    parameters: { claim: 'a' },
    message: 'First.',
  } as const;
  const other = { ...first, parameters: { claim: 'b' } };
  await db.store.addWarnings(leased, [first]);
  await db.store.addWarnings(leased, [{ ...first, message: 'Second.' }, other]);
  expect(await db.store.readWarnings('warned', 1)).toEqual([first, other]);
});

it("doesn't restart the age of a lasting warning for other words", async () => {
  const checked = await observe('reworded', { health: 'Healthy' });
  const warning = { code: 'object-missing', field: 'Secret/a', message: 'First.' } as const;
  await db.store.recordDrift(checked, [], [warning]);
  await db.rows(`UPDATE deployments SET health_since = 'epoch' WHERE identifier = 'reworded'`);

  const warnings = [{ ...warning, message: 'Second.' }];
  await db.store.recordDrift(checked, [], warnings);
  expect(await readDeployment('reworded')).toMatchObject({ healthSince: new Date(0), warnings });
  await db.store.recordDrift(checked, [], [{ ...warning, field: 'Secret/b' }]);
  expect((await readDeployment('reworded')).healthSince).not.toEqual(new Date(0));
});

/** The sentences are those of the versions before the migration. */
const oldHealths = [
  ['FailedCreate', 'pods "a" is forbidden: exceeded quota: q', { quota: 'exceeded' }],
  ['FailedMount', 'Pod a: secret "keys" not found', { missingSecret: { name: 'keys' } }],
  [
    'CreateContainerConfigError',
    "Pod a: container web: couldn't find key TOKEN in Secret shop/keys",
    { missingSecret: { name: 'keys', key: 'TOKEN' } },
  ],
  ['LivenessProbeFailed', 'Pod a: container web was stopped: secret "keys" not found', {}],
  [
    'NotReady',
    'Pod a: Readiness probe failed: the application redirects the probe to HTTPS. In readinessProbe',
    { isProbeRedirected: true },
  ],
  ['VolumeUnreachable', 'Pod a: its volume was last used on node n1', { isVolumeNodeKnown: true }],
] as const;

it('gives facts and codes to the rows from before the migration', async () => {
  for (const [index, [healthReason, healthMessage]] of oldHealths.entries())
    await observe(`old-${index}`, { health: 'Degraded', healthReason, healthMessage });
  const secret = {
    field: 'Secret/a',
    message: "The Secret a doesn't exist, so new pods can't start.",
  };
  const port = {
    field: 'service.ports[0].targetPort',
    message: 'The Service sends requests to port 53/UDP, but the pods declare or probe 81, 82.',
  };
  await db.rows(`UPDATE deployments SET warnings = $1 WHERE identifier = 'old-0'`, [
    JSON.stringify([secret, port]),
  ]);
  await accept(db.store, 'old-failure');
  const refused = { code: 'refused-by-kubernetes', message: 'is forbidden: failed quota: q' };
  const outcome = { kind: 'failure', error: refused, isDeadLetter: false } as const;
  await db.store.finishRevision({ lease: await lease(db.store, 'old-failure'), outcome });

  const [view] = await db.rows<{ query: string }>(
    "SELECT pg_get_viewdef('request_records') AS query",
  );
  await db.rows('ALTER TABLE deployments DROP COLUMN health_facts');
  await db.rows('ALTER TABLE revisions DROP COLUMN error_facts CASCADE');
  await db.rows(await readMigration('20270105041000_health_facts'));
  // Later migrations have added columns to the view.
  await db.rows(`CREATE OR REPLACE VIEW request_records AS ${view?.query}`);

  for (const [index, [, , facts]] of oldHealths.entries())
    expect((await readDeployment(`old-${index}`)).healthFacts).toEqual(facts);
  expect((await readDeployment('old-0')).warnings).toEqual([
    secret,
    { ...port, code: 'target-port-unknown', parameters: { port: '53/UDP' } },
  ]);
  expect((await readStatus('old-failure')).request.error).toEqual({
    ...refused,
    parameters: { quota: 'failed' },
  });
});

it('gives a code to each warning that still lacks one', async () => {
  await observe('uncoded', {});
  const coded = { code: 'claim-kept', field: 'volumeClaims', message: 'Kept.' };
  const plain = { field: 'Secret/a', message: 'Missing.' };
  const port = { field: 'service', message: 'The Service sends requests to port 80, but …' };
  for (const table of ['deployments', 'revisions'])
    await db.rows(`UPDATE ${table} SET warnings = $1 WHERE identifier = 'uncoded'`, [
      JSON.stringify([coded, plain, port]),
    ]);

  await db.rows(await readMigration('20270110010100_deployment_warning_codes'));
  await db.rows(await readMigration('20270110010200_revision_warning_codes'));
  const others = [coded, { ...plain, code: 'unknown' }];
  expect((await readDeployment('uncoded')).warnings).toEqual([
    ...others,
    { ...port, code: 'target-port-unknown', parameters: { port: '80' } },
  ]);
  expect(await db.store.readWarnings('uncoded', 1)).toEqual([
    ...others,
    { ...port, code: 'unknown' },
  ]);
});
