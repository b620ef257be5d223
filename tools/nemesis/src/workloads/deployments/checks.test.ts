import { describe, expect, it } from 'vitest';
import { checkCluster } from './check-cluster.ts';
import { checkRequests } from './check-requests.ts';
import type { Intent } from './intent.ts';
import { type AcceptedRequest, createLedger, type Ledger } from './ledger.ts';
import type { ClusterObject, RevisionRow, Snapshot } from './snapshot.ts';

const userId = 'ada';
const identifier = 'web';
const requestId = 'request-1';
const intent = (mark: string): Intent => ({
  image: 'nginx:1.27',
  replicas: 2,
  env: [{ name: 'MARK', value: mark }],
  paused: false,
});

const accepted = (
  revision: number,
  operation: AcceptedRequest['operation'] = 'UPDATE',
): AcceptedRequest => ({
  userId,
  identifier,
  key: `key-${revision}`,
  operation,
  after: operation === 'DELETE' ? null : intent(String(revision)),
  status: 202,
  requestId,
  revision,
});

const row = (revision: number, operation = 'UPDATE'): RevisionRow => ({
  identifier,
  revision,
  requestId,
  operation,
  status: 'SUCCESS',
  intent: intent(String(revision)),
  errorCode: null,
  errorMessage: null,
  attempts: 1,
  createdAtMs: revision * 10,
  endedAtMs: revision * 10 + 5,
});

const object = (revision: number): ClusterObject => ({
  identifier,
  uid: 'uid-1',
  resourceVersion: '100',
  revision,
  readyReplicas: 2,
  intent: intent(String(revision)),
});

function toShownDeployment({ intent: { image, replicas, paused }, ...rest }: ClusterObject) {
  return { ...rest, image, replicas, paused };
}

/** Two accepted revisions that both succeeded, and a cluster that shows the second one. */
function valid(): { ledger: Ledger; snapshot: Snapshot } {
  const ledger = createLedger();
  ledger.accepted.push(accepted(1, 'CREATE'), accepted(2));
  const snapshot: Snapshot = {
    requests: [
      {
        id: requestId,
        key: 'key-1',
        userId,
        identifier,
        type: 'UPDATE',
        status: 'SUCCESS',
        revision: 2,
        deadLettered: false,
      },
    ],
    revisions: [row(1, 'CREATE'), row(2)],
    keys: [1, 2].map((revision) => ({ userId, key: `key-${revision}`, revision })),
    audit: [1, 2].map((revision) => ({
      target: identifier,
      revision,
      action: 'request.update',
      outcome: 'accepted',
    })),
    cluster: [object(2)],
    shown: [toShownDeployment(object(2))],
    deadLetters: new Set(),
  };
  return { ledger, snapshot };
}

const nothing: ReadonlySet<string> = new Set();

function rules(ledger: Ledger, snapshot: Snapshot, regressed = nothing): readonly string[] {
  return [...checkRequests(ledger, snapshot, regressed), ...checkCluster(snapshot)].map(
    ({ rule }) => rule,
  );
}

/** The rules that are broken after this change to the valid snapshot. */
function brokenBy(
  change: (snapshot: Snapshot) => Partial<Snapshot>,
  regressed = nothing,
): readonly string[] {
  const { ledger, snapshot } = valid();
  return rules(ledger, { ...snapshot, ...change(snapshot) }, regressed);
}

describe('the checks of the deployments workload', () => {
  it('accept that a revision is missing only if 100 newer ones exist', () => {
    const numbers = Array.from({ length: 102 }, (_unused, index) => index + 1);
    const { ledger, snapshot } = valid();
    ledger.accepted.push(...numbers.slice(2).map((revision) => accepted(revision)));
    const keys = numbers.map((revision) => ({ userId, key: `key-${revision}`, revision }));
    const entry = { target: identifier, action: 'request.update', outcome: 'accepted' };
    const audit = numbers.map((revision) => ({ ...entry, revision }));
    const checkNewest = (count: number) => {
      const revisions = numbers.slice(-count).map((revision) => row(revision));
      return checkRequests(ledger, { ...snapshot, keys, audit, revisions }, nothing);
    };
    expect(checkNewest(100)).toEqual([]);
    expect(checkNewest(99).map(({ rule }) => rule)).toEqual(['lost', 'audit']);
  });

  it('find nothing if everything is as requested', () => {
    const { ledger, snapshot } = valid();
    expect(rules(ledger, snapshot)).toEqual([]);
  });

  it('find an accepted request that is lost', () => {
    expect(brokenBy(({ keys }) => ({ keys: keys.slice(0, 1) }))).toEqual(['lost']);
    expect(brokenBy(() => ({ requests: [] }))).toEqual(['lost', 'lost']);
  });

  it('find an accepted request that was changed', () => {
    const other = { ...row(2), intent: intent('9') };
    const broken = brokenBy(({ revisions }) => ({ revisions: [...revisions.slice(0, 1), other] }));
    expect(broken).toEqual(['changed', 'differs']);
  });

  it('find two requests with the same ID', () => {
    const broken = brokenBy(({ requests }) => ({
      requests: [...requests, ...requests.map((request) => ({ ...request, id: 'request-2' }))],
    }));
    expect(broken).toEqual(['duplicated']);
  });

  it('find a revision that was never requested, but allow the platform to repair a regression', () => {
    const third = { revisions: [row(1, 'CREATE'), row(2), { ...row(3), intent: intent('2') }] };
    const repeated = { ...object(3), intent: intent('2') };
    const cluster = { cluster: [repeated], shown: [toShownDeployment(repeated)] };
    const entry = { target: identifier, revision: 3, outcome: '' };
    const more = (action: string, regressed = nothing) => {
      const all = { ...third, ...cluster };
      return brokenBy(
        ({ audit }) => ({ ...all, audit: [...audit, { ...entry, action }] }),
        regressed,
      );
    };
    expect(more('request.update')).toEqual(['duplicated']);
    expect(more('request.reopen')).toEqual(['repeated']);
    expect(more('request.reopen', new Set([identifier]))).toEqual([]);
  });

  it('find stuck work', () => {
    const open = { ...row(2), status: 'OPEN', endedAtMs: null };
    expect(brokenBy(() => ({ revisions: [row(1, 'CREATE'), open] }))).toEqual(['stuck']);
    const created = (snapshot: Snapshot) => ({
      requests: snapshot.requests.map((request) => ({ ...request, status: 'CREATED' })),
    });
    expect(brokenBy(created)).toEqual(['stuck']);
  });

  it('find a failure that is not in the dead letters', () => {
    const failed = { ...row(2), status: 'FAILURE', errorCode: 'x', errorMessage: 'invalid' };
    const revisions = [row(1, 'CREATE'), failed];
    expect(brokenBy(() => ({ revisions }))).toEqual(['rejected']);
    const withoutReason = [row(1, 'CREATE'), { ...failed, errorMessage: null }];
    expect(brokenBy(() => ({ revisions: withoutReason }))).toEqual(['no-reason']);
    const missing = (snapshot: Snapshot) => ({
      revisions,
      requests: snapshot.requests.map((request) => ({ ...request, deadLettered: true })),
    });
    expect(brokenBy(missing)).toEqual(['dead-letter-missing']);
    const deadLetters = new Set([`${requestId} 2`]);
    expect(brokenBy(() => ({ revisions, deadLetters }))).toEqual([]);
  });

  it('find an older revision in place of a newer one, and other differences', () => {
    const show = (shown: ClusterObject) => ({
      cluster: [shown],
      shown: [toShownDeployment(shown)],
    });
    expect(brokenBy(() => show(object(1)))).toEqual(['older']);
    expect(brokenBy(() => show({ ...object(2), intent: intent('1') }))).toEqual(['differs']);
  });

  it('find missing, undeleted and unknown deployments', () => {
    expect(brokenBy(() => ({ cluster: [], shown: [] }))).toEqual(['absent']);
    const { ledger, snapshot } = valid();
    ledger.accepted[1] = accepted(2, 'DELETE');
    const deleted = { ...snapshot, revisions: [row(1, 'CREATE'), row(2, 'DELETE')] };
    expect(rules(ledger, { ...deleted, cluster: [], shown: [] })).toEqual([]);
    const there = { cluster: [object(1)], shown: [toShownDeployment(object(1))] };
    expect(rules(ledger, { ...deleted, ...there })).toEqual(['not-deleted']);
    const foreign = { ...object(1), identifier: 'other' };
    const withForeign = [object(2), foreign];
    expect(
      brokenBy(() => ({ cluster: withForeign, shown: withForeign.map(toShownDeployment) })),
    ).toEqual(['orphan']);
  });

  it('find a list that differs from the cluster', () => {
    expect(brokenBy(() => ({ shown: [] }))).toEqual(['api-differs']);
    const stale = { ...toShownDeployment(object(2)), resourceVersion: '99' };
    expect(brokenBy(() => ({ shown: [stale] }))).toEqual(['api-differs']);
  });

  it('find revisions that finished in the wrong order, and missing or extra audit entries', () => {
    const late = { ...row(1, 'CREATE'), endedAtMs: 1_000 };
    expect(brokenBy(() => ({ revisions: [late, row(2)] }))).toEqual(['order']);
    expect(brokenBy(({ audit }) => ({ audit: audit.slice(1) }))).toEqual(['audit']);
    expect(brokenBy(({ audit }) => ({ audit: [...audit, ...audit.slice(1)] }))).toEqual(['audit']);
  });

  it('report requests that got no response', () => {
    const { ledger, snapshot } = valid();
    ledger.pending.set('key-9', { identifier, operation: 'SCALE' });
    expect(rules(ledger, snapshot)).toEqual(['no-response']);
  });
});
