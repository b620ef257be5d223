/** Messages and time go in, sentences come out. */
import type { MessageInitShape } from '@bufbuild/protobuf';
import { required } from '@windlass/base';
import { encodeMessage } from '@windlass/nats';
import {
  type FleetStatusSchema,
  type ShardStatusSchema,
  WorkerPhase,
  WorkerStatusSchema,
} from '@windlass/proto/stream/v1/status';
import { describe, expect, it } from 'vitest';
import { diagnoseStreams, presentStreams, reportStreams } from './present.ts';
import { WorkerRegistry } from './roster.ts';

type Status = Exclude<MessageInitShape<typeof WorkerStatusSchema>, { $typeName: string }>;
type Fleet = Exclude<MessageInitShape<typeof FleetStatusSchema>, { $typeName: string }>;
type Shard = Exclude<MessageInitShape<typeof ShardStatusSchema>, { $typeName: string }>;

const toShardId = (shard: number) => `shardId-${String(shard).padStart(12, '0')}`;
const shard = (number: number, more: Shard = {}) => ({ shardId: toShardId(number), ...more });
const fleet = (more: Fleet = {}) => ({
  shardCount: 2,
  leasesPerWorkerMax: 1,
  retentionSeconds: 86_400,
  owners: ['a', 'b'],
  ...more,
});
const stopped = { phase: WorkerPhase.STOPPED };

/** An API that has listened for a minute. */
function listening(seconds = 60) {
  const registry = new WorkerRegistry(0);
  let nowMs = 0;
  const snapshot = () => registry.snapshot(nowMs, nowMs);
  const first = () => required(presentStreams(snapshot()).applications[0], 'an application');
  const api = {
    roster: registry,
    snapshot,
    first,
    send: (worker: string, status: Status = {}) => {
      const sender = { application: 'app', stream: 'orders', worker, incarnation: '1' };
      const whole = { ...sender, phase: WorkerPhase.RUNNING, fleet: fleet(), ...status };
      return registry.receive(encodeMessage(WorkerStatusSchema, whole), nowMs);
    },
    pass: (passedSeconds: number, isConnected = true) => {
      nowMs += 1_000 * passedSeconds;
      if (isConnected) registry.listenedUntil(nowMs);
      else registry.interrupted();
    },
    headline: () => `${first().diagnosis.severity}: ${first().diagnosis.summary}`,
    workers: () => first().workers.map(({ name, summary }) => `${name} ${summary}`),
  };
  api.pass(0);
  api.pass(seconds);
  return api;
}

/** Workers a and b read one shard each. */
function pair() {
  const api = listening();
  api.send('a', { shards: [shard(0)] });
  api.send('b', { shards: [shard(1)] });
  return api;
}

describe('a stream that was deleted', () => {
  const error = 'ResourceNotFoundException: Stream orders under account 1 not found.';

  it('loses no records, and is forgotten soon after its workers', () => {
    const api = listening();
    api.send('a', { shards: [shard(0)] });
    api.send('a', { error });
    expect(api.headline()).toMatch(/^critical: .*not found\.$/);
    api.send('a', { error, ...stopped });
    expect(api.headline()).toMatch(/^warning: /);
    api.pass(600);
    expect(reportStreams(api.snapshot()).problems).toEqual([]);
  });

  it('is forgotten when its workers read another one', () => {
    const api = pair();
    api.pass(12);
    api.send('a', { stream: 'orders-2' });
    expect(reportStreams(api.snapshot()).problems).toEqual([]);
  });
});

describe('workers', () => {
  it('one that dies is a problem until the others have its shards', () => {
    const api = pair();
    expect(api.headline()).toBe('none: reads orders: 2 shards, 2 workers, at most 1 each');
    api.pass(11);
    api.send('a', { shards: [shard(0)] });
    api.pass(1);
    expect(api.headline()).toBe('warning: b is silent for 12 s: 1 shard is not taken over yet');
    const unread = [{ shardId: toShardId(1) }];
    api.send('a', { shards: [shard(0)], fleet: fleet({ owners: ['a'], unread }) });
    expect(api.first()).toMatchObject({
      diagnosis: { state: 'worker-silent' },
      workers: [{}, { shards: [] }],
      unread: [{ name: 'shard 1' }],
    });
    api.send('a', { shards: [shard(0), shard(1)] });
    expect(api.workers()).toEqual([
      'a reads 2 shards',
      'b silent for 12 s: its 1 shard is taken over',
    ]);
    expect(api.first().diagnosis.causes).toEqual([expect.stringMatching(/^b is silent for 12 s/)]);
    api.send('a', stopped);
    expect(api.headline()).toBe('none: has stopped reading orders');
    api.pass(600);
    expect(presentStreams(api.snapshot()).summary).toBe('not connected');
  });

  it('a stuck shard stays stuck after a move, until it is read again', () => {
    const api = pair();
    api.send('b', {
      shards: [shard(1, { lagSeconds: 90, sinceSuccessSeconds: 90, heldSeconds: 500 })],
    });
    api.send('b', stopped);
    api.pass(5);
    api.send('a', { shards: [shard(0), shard(1)] });
    expect(api.headline()).toMatch(/^critical: shard 1 is 95 s behind and stuck/);
    api.send('a', { shards: [shard(0), shard(1, { heldSeconds: 5 })] });
    expect(api.headline()).toBe('none: reads orders: 2 shards, 1 worker, above the usual 1 each');
  });

  it('one whose shards were taken before it counts as silent is never a problem', () => {
    const api = pair();
    api.pass(11);
    api.send('a', { shards: [shard(0), shard(1)] });
    api.pass(1);
    expect(api.first().diagnosis.severity).toBe('none');
  });

  it('if none can read the table, each knows only some of the unread shards', () => {
    const api = pair();
    api.send('a', { error: 'no table', fleet: fleet({ unread: [{ shardId: toShardId(0) }] }) });
    expect(api.first().unread).toEqual([]);
    api.send('b', { error: 'no table', fleet: fleet({ unread: [{ shardId: toShardId(1) }] }) });
    api.send('a', { error: 'no table', fleet: fleet({ unread: [{ shardId: toShardId(0) }] }) });
    expect(api.first().unread).toHaveLength(2);
  });

  it('the shards of a dead one can also go to a KCL worker', () => {
    const api = pair();
    api.pass(12);
    api.send('a', { shards: [shard(0)], fleet: fleet({ owners: ['a', 'kcl'] }) });
    expect(api.first()).toMatchObject({ diagnosis: { severity: 'none' }, otherWorkers: ['kcl'] });
  });

  it('if all are silent, that stays critical, and their lag grows', () => {
    const api = pair();
    api.pass(3_000);
    expect(api.headline()).toBe(
      'critical: all 2 workers are silent for 50 min; records will be lost in 23 h',
    );
    expect(api.first().workers[0]?.shards).toMatchObject([{ lagSeconds: 3_000, lag: 'long' }]);
    api.pass(3 * 86_400);
    expect(api.headline()).toMatch(/^critical: .* records are being lost$/);
  });

  it('a restart keeps the moves, and late words of the old process change nothing', () => {
    const api = pair();
    const moves = [{ shardId: toShardId(1), from: 'b', to: 'a', reason: 'leaving' }];
    api.send('b', { moves, moveCount: 1 });
    api.send('b', { moves, moveCount: 1 });
    api.send('b', { incarnation: '2' });
    api.send('b', { ...stopped, moves, moveCount: 1 });
    expect(api.workers()).toEqual(['a reads 1 shard', 'b reads 0 shards']);
    expect(api.first().moves).toMatchObject([{ name: 'shard 1', from: 'b', to: 'a' }]);
  });

  it('a shard in two messages belongs to the worker that took it last', () => {
    const api = listening();
    api.send('b', { shards: [shard(0, { heldSeconds: 1 })] });
    api.send('a', { shards: [shard(0, { heldSeconds: 900 })] });
    expect(api.workers()).toEqual(['a reads 0 shards', 'b reads 1 shard']);
  });

  it('a crash loop is critical until a start succeeds', () => {
    const api = listening();
    api.send('a', { ...stopped, fleet: undefined, error: 'access\u001b denied' });
    api.pass(30);
    api.send('a', { phase: WorkerPhase.STARTING, fleet: undefined, incarnation: '2' });
    expect(api.headline()).toBe('critical: not read for 30 s: access  denied');
    api.send('b');
    expect(api.headline()).toBe('warning: a: access  denied');
    api.send('a', { incarnation: '2' });
    expect(api.first().diagnosis.state).toBe('healthy');
  });
});

describe('the API itself', () => {
  it('knows nothing in its first seconds', () => {
    const api = listening(1);
    expect(presentStreams(api.snapshot())).toMatchObject({
      state: 'starting',
      summary: 'not known yet: the API has just started',
    });
    api.send('a', { error: "can't reach Kinesis" });
    expect(api.first().diagnosis.state).toBe('worker-unable');
    api.pass(5);
    expect(api.first().diagnosis.state).toBe('unable');
  });

  it('blames no worker for its own outage of NATS, and says how old its data is', () => {
    const api = pair();
    api.pass(40, false);
    const stale = 'this is 40 s old: the API has no connection to NATS';
    expect(reportStreams(api.snapshot())).toMatchObject({
      summary: '2 shards on 2 workers, until the API lost its connection to NATS',
      problems: [],
      readAtMs: 60_000,
    });
    expect(diagnoseStreams(api.snapshot(), 'app')).toMatchObject([{ causes: [stale] }]);
    api.pass(1);
    api.pass(11);
    expect(api.first().diagnosis.state).toBe('healthy');
    api.pass(1);
    expect(api.first().diagnosis.state).toBe('silent');
    api.pass(40, false);
    api.pass(1);
    expect(api.first().diagnosis.state).toBe('silent');
  });

  it('keeps applications and streams apart', () => {
    const api = pair();
    api.send('a', { stream: 'clicks' });
    api.send('a', { application: 'other', shards: [shard(0, { lagSeconds: 999 })] });
    expect(diagnoseStreams(api.snapshot(), 'app')).toHaveLength(2);
    expect(reportStreams(api.snapshot())).toMatchObject({
      summary: '6 shards on 4 workers, 1 behind',
      problems: [{ kind: 'stream', name: 'other' }],
    });
  });

  it('ignores malformed messages, and those above a limit', () => {
    const api = pair();
    for (let count = 1; count < 100; count += 1) api.send('a', { application: `app-${count}` });
    const before = api.snapshot();
    const type = WorkerStatusSchema.typeName;
    const reasons = [
      api.roster.receive({ type, payload: Uint8Array.of(255) }, 0),
      api.roster.receive({ type, payload: new Uint8Array(1_048_577) }, 0),
      api.send(''),
      api.send('a\n'),
      api.send('a', { phase: WorkerPhase.UNSPECIFIED }),
      api.send('a', { shards: [{ shardId: 'not a shard' }] }),
      api.send('a', { moves: Array.from({ length: 21 }, () => ({ shardId: toShardId(0) })) }),
      api.send('a', { application: 'one-too-many' }),
    ];
    expect(reasons).not.toContain(null);
    expect(api.snapshot()).toEqual(before);
  });

  it('takes at most 1,000 workers of an application', () => {
    const api = listening();
    const starting = { phase: WorkerPhase.STARTING, fleet: undefined };
    for (let count = 0; count < 1_000; count += 1) api.send(`worker-${count}`, starting);
    expect(api.send('one-too-many')).toBe('more than 1000 workers in app/orders');
    expect(api.send('worker-0')).toBeNull();
  });
});

describe('problems', () => {
  const lagging = (more: Shard): Status => ({ shards: [shard(17, more)] });
  const moved = (more: object): Status => ({
    moveCount: 1,
    moves: [{ shardId: toShardId(4), from: 'a', reason: 'balance', ...more }],
  });
  const unread = (unreadSeconds: number) => [{ shardId: toShardId(3), unreadSeconds }];
  const over = { leasesOver: 60, recommendedWorkers: 4 };

  it.each<[Status, string]>([
    [
      lagging({ lagSeconds: 2_460, lagBeforeSeconds: 2_160 }),
      'warning: shard 17 is 41 min behind and growing; records will be lost in 23 h',
    ],
    [
      lagging({ lagSeconds: 600, lagBeforeSeconds: 900 }),
      'warning: shard 17 is 10 min behind and catching up',
    ],
    [lagging({ lagSeconds: 361 }), 'warning: shard 17 is 6 min behind'],
    [lagging({ lagSeconds: 46_800 }), 'critical: shard 17 is 13 h behind'],
    [
      lagging({ lagSeconds: 61, sinceSuccessSeconds: 61 }),
      'critical: shard 17 is 61 s behind and stuck; records will be lost in 23 h',
    ],
    [
      { fleet: fleet({ unread: unread(61), retentionSeconds: 0 }) },
      'critical: nobody has read shard 3 for 61 s',
    ],
    [
      { loss: { shardId: toShardId(3), ageSeconds: 600 } },
      'critical: shard 3 lost records 10 min ago: they expired before they were read',
    ],
    [
      { fleet: fleet({ ...over, overSeconds: 60 }) },
      'warning: 60 shards more than the workers may hold: 4 workers are needed',
    ],
    [
      { fleet: fleet({ outputPercent: 81 }) },
      'warning: its JetStream stream is 81% full; reading stops when it is full',
    ],
    [moved({ isLost: true }), 'warning: 1 lease moved unexpectedly in the last 5 min'],
    [moved({ calmSeconds: 61 }), 'warning: 1 lease moved unexpectedly in the last 5 min'],
  ])('%#: says what is wrong', (status, said) => {
    const api = listening();
    api.send('a', status);
    expect(api.headline()).toBe(said);
  });

  it.each<Status>([
    lagging({ lagSeconds: 200, lagBeforeSeconds: 1 }),
    lagging({ lagSeconds: 60, lagBeforeSeconds: 900 }),
    { fleet: fleet({ unread: unread(60), ...over, overSeconds: 59 }) },
    { loss: { shardId: toShardId(3), ageSeconds: 3_600 } },
    moved({ calmSeconds: 60 }),
    moved({ calmSeconds: 900, reason: 'hot' }),
    moved({ isLost: true, ageSeconds: 300 }),
  ])('%#: is no problem', (status) => {
    const api = listening();
    api.send('a', status);
    expect(api.first().diagnosis.severity).toBe('none');
  });

  it('puts the worst in the summary, and the others in the causes', () => {
    const api = listening();
    api.send('a', {
      ...moved({ isLost: true, reason: 'not renewed in time' }),
      shards: [shard(0), shard(1, { lagSeconds: 90, sinceSuccessSeconds: 90, error: 'full' })],
    });
    expect(api.first().diagnosis).toMatchObject({
      state: 'stuck',
      causes: ['last error: full', 'also: 1 lease moved unexpectedly in the last 5 min'],
      stillWorks: '1 of 2 shards is up to date',
      next: [{ action: 'streams' }, { path: '/runbooks/stream-lag-grows' }],
    });
  });
});
