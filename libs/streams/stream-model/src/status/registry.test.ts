import { required } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { diagnoseStreams, presentStreams, reportStreams } from './present.ts';
import { WorkerRegistry } from './registry.ts';
import type { FleetStatus, LeaseMove, ShardStatus, WorkerStatus } from './types.ts';

type Status = Partial<WorkerStatus>;

const toShardId = (shard: number) => `shardId-${String(shard).padStart(12, '0')}`;
const shard = (number: number, more: Partial<ShardStatus> = {}) => {
  const current = { lagSeconds: 0, sinceSuccessSeconds: 0, heldSeconds: 0, error: '' };
  return { shardId: toShardId(number), ...current, ...more };
};
const move = (number: number, more: Partial<LeaseMove>) => {
  const balance = { reason: 'balance', isLost: false, ageSeconds: 0, calmSeconds: 0 };
  return { shardId: toShardId(number), from: 'a', to: '', ...balance, ...more };
};
const unread = (number: number, unreadSeconds = 0) => [
  { shardId: toShardId(number), unreadSeconds },
];
const fleet = (more: Partial<FleetStatus> = {}) => {
  const idle = {
    leasesOver: 0,
    overSeconds: 0,
    recommendedWorkers: 0,
    outputPercent: 0,
    unread: [],
  };
  const size = { shardCount: 2, leasesPerWorkerMax: 1, owners: ['a', 'b'] };
  return { ...idle, ...size, retentionSeconds: 86_400, ...more };
};
const stopped = { phase: 'stopped' } as const;

/** An API that has listened for a minute. */
function listening(seconds = 60) {
  const registry = new WorkerRegistry(0);
  let nowMs = 0;
  const snapshot = () => registry.snapshot(nowMs, nowMs);
  const first = () => required(presentStreams(snapshot()).applications[0], 'an application');
  const api = {
    snapshot,
    first,
    send: (worker: string, status: Status = {}) => {
      const sender = { application: 'app', stream: 'orders', worker, incarnation: '1' };
      const empty = { error: '', errorSeconds: 0, shards: [], moves: [], moveCount: 0 };
      const running = { ...sender, ...empty, phase: 'running', fleet: fleet() } as const;
      return registry.receive({ ...running, ...status }, nowMs);
    },
    pass: (passedSeconds: number, isConnected = true) => {
      nowMs += 1_000 * passedSeconds;
      if (isConnected) registry.listenedUntil(nowMs);
      else registry.interrupted();
    },
    render: () => {
      const { severity, title, summary, causes } = first().diagnosis;
      return [`${severity}: ${title}`, summary === title ? [] : summary, causes].flat().join(' | ');
    },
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

it('does not call a shard caught up if its worker no longer reads it', () => {
  const api = pair();
  api.pass(12);
  const stuck = shard(3, { sinceSuccessSeconds: 61 });
  api.send('a', { shards: [shard(0), shard(2, { lagSeconds: 61 }), stuck] });
  const states = api.first().workers.map(({ shards }) => shards.map(({ state }) => state));
  expect(states).toEqual([['caught-up', 'lagging', 'stuck'], ['unread']]);
});

describe('the lag history', () => {
  const report = (api: ReturnType<typeof listening>, ...lags: number[]) => {
    for (const lagSeconds of lags) {
      api.send('a', { shards: [shard(0), shard(1, { lagSeconds })] });
      api.pass(10);
    }
  };

  it('has the highest lag of each step, and gaps without NATS or without workers', () => {
    const api = listening();
    report(api, 9, 3, 200);
    api.pass(59, false);
    // NATS is back, but no worker has reported yet.
    api.pass(0);
    api.pass(1, false);
    report(api, 5, 7);
    api.pass(60);
    const { lagSeconds, summary } = api.first().lagHistory;
    expect(lagSeconds.slice(-7)).toEqual([null, 9, 200, null, 7, null, null]);
    expect(summary).toBe('Latest: unknown, peak: 3 min');
  });

  it('includes the shards that nobody reads', () => {
    const api = listening();
    api.send('a', { shards: [shard(0)], fleet: fleet({ unread: unread(1, 295) }) });
    api.pass(5);
    expect(api.first().lagHistory.summary).toBe('Latest: 5 min, peak: 5 min');
  });

  it('keeps one hour', () => {
    const api = listening();
    report(api, 900, ...Array.from({ length: 400 }, () => 1));
    expect(api.snapshot().lagHistories.get('app/orders')?.size).toBe(120);
    expect(api.first().lagHistory.lagSeconds).toEqual(Array.from({ length: 120 }, () => 1));
  });
});

describe('a stream that was deleted', () => {
  const error = 'ResourceNotFoundException: Stream orders under account 1 not found.';

  it('loses no records, and is forgotten soon after its workers', () => {
    const api = listening();
    api.send('a', { shards: [shard(0)] });
    api.send('a', { error });
    expect(api.render()).toMatch(/^critical: .*not found\.$/);
    api.send('a', { error, ...stopped });
    expect(api.render()).toMatch(/^warning: /);
    api.pass(600);
    expect(reportStreams(api.snapshot()).problems).toEqual([]);
  });

  it('is forgotten when its workers switch to another stream', () => {
    const api = pair();
    api.pass(12);
    api.send('a', { stream: 'orders-2' });
    expect(reportStreams(api.snapshot()).problems).toEqual([]);
  });
});

describe('workers', () => {
  it('a crashed worker is a problem until its shards are reassigned', () => {
    const api = pair();
    expect(api.render()).toBe(
      'none: Healthy | Reading orders: 2 shards, 2 workers, at most 1 per worker',
    );
    api.pass(11);
    api.send('a', { shards: [shard(0)] });
    api.pass(1);
    expect(api.render()).toBe(
      'warning: 1 worker is unhealthy | Worker b has been unresponsive for 12 s (1 shard not reassigned yet)',
    );
    api.send('a', { shards: [shard(0)], fleet: fleet({ owners: ['a'], unread: unread(1) }) });
    expect(api.first()).toMatchObject({
      summary: '2 shards, 1 of 2 workers up, at most 1 per worker',
      diagnosis: { state: 'worker-silent' },
      workers: [{}, { shards: [] }],
      unread: [{ name: 'shard 1' }],
    });
    api.send('a', { shards: [shard(0), shard(1)] });
    expect(api.workers()).toEqual([
      'a reading 2 shards',
      'b unresponsive for 12 s (1 shard reassigned)',
    ]);
    expect(api.first().diagnosis.causes).toEqual([
      expect.stringMatching(/^Worker b has been unresponsive/),
    ]);
    api.send('a', stopped);
    expect(api.render()).toMatch(/^none: Stopped reading orders/);
    api.pass(600);
    expect(presentStreams(api.snapshot()).summary).toBe('Not connected');
  });

  it('a stuck shard stays stuck after a move, until it is read again', () => {
    const api = pair();
    api.send('b', {
      shards: [shard(1, { lagSeconds: 90, sinceSuccessSeconds: 90, heldSeconds: 500 })],
    });
    api.send('b', stopped);
    api.pass(5);
    api.send('a', { shards: [shard(0), shard(1)] });
    expect(api.render()).toMatch(/^critical: 1 shard is stuck \| Shard 1 is 95 s behind/);
    api.send('a', { shards: [shard(0), shard(1, { heldSeconds: 5 })] });
    expect(api.render()).toBe(
      'none: Healthy | Reading orders: 2 shards, 1 worker, above the limit of 1 per worker',
    );
  });

  it('a worker whose shards are reassigned before it times out is never a problem', () => {
    const api = pair();
    api.pass(11);
    api.send('a', { shards: [shard(0), shard(1)] });
    api.pass(1);
    expect(api.first().diagnosis.severity).toBe('none');
  });

  it('if no worker can read the table, each knows only some of the unread shards', () => {
    const api = pair();
    api.send('a', { error: 'no table', fleet: fleet({ unread: unread(0) }) });
    expect(api.first().unread).toEqual([]);
    api.send('b', { error: 'no table', fleet: fleet({ unread: unread(1) }) });
    api.send('a', { error: 'no table', fleet: fleet({ unread: unread(0) }) });
    expect(api.first().unread).toHaveLength(2);
  });

  it('the shards of a crashed worker can also go to a KCL worker', () => {
    const api = pair();
    api.pass(12);
    api.send('a', { shards: [shard(0)], fleet: fleet({ owners: ['a', 'kcl'] }) });
    expect(api.first()).toMatchObject({ diagnosis: { severity: 'none' }, otherWorkers: ['kcl'] });
  });

  it('if all workers are unresponsive, the state stays critical and the lag grows', () => {
    const api = pair();
    api.pass(3_000);
    expect(api.render()).toBe(
      'critical: No records have been read for 50 min | All 2 workers have crashed or cannot reach NATS | Unread records will be lost in 23 h',
    );
    expect(api.first().workers[0]?.shards).toMatchObject([{ lagSeconds: 3_000, lag: 'long' }]);
    api.pass(3 * 86_400);
    expect(api.render()).toMatch(/^critical: .* records are being lost$/);
    expect(api.first().diagnosis.isLosingData).toBe(true);
  });

  it('a restart keeps the moves, and late messages of the old process change nothing', () => {
    const api = pair();
    const moves = [move(1, { from: 'b', to: 'a', reason: 'leaving' })];
    api.send('b', { moves, moveCount: 1 });
    api.send('b', { moves, moveCount: 1 });
    api.send('b', { incarnation: '2' });
    api.send('b', { ...stopped, moves, moveCount: 1 });
    expect(api.workers()).toEqual(['a reading 1 shard', 'b reading 0 shards']);
    expect(api.first().moves).toMatchObject([{ name: 'shard 1', from: 'b', to: 'a' }]);
  });

  it('a shard in two messages belongs to the worker that took it last', () => {
    const api = listening();
    api.send('b', { shards: [shard(0, { heldSeconds: 1 })] });
    api.send('a', { shards: [shard(0, { heldSeconds: 900 })] });
    expect(api.workers()).toEqual(['a reading 0 shards', 'b reading 1 shard']);
  });

  it('a crash loop is critical until a start succeeds', () => {
    const api = listening();
    api.send('a', { ...stopped, fleet: undefined, error: 'access denied' });
    api.pass(30);
    api.send('a', { phase: 'starting', fleet: undefined, incarnation: '2' });
    expect(api.render()).toBe(
      'critical: No records have been read for 30 s | Last error: access denied',
    );
    api.send('b');
    expect(api.render()).toBe('warning: 1 worker is unhealthy | Worker a: access denied');
    api.send('a', { incarnation: '2' });
    expect(api.first().diagnosis.state).toBe('healthy');
  });
});

describe('the API itself', () => {
  it('reports no outage in its first seconds', () => {
    const api = listening(1);
    expect(presentStreams(api.snapshot())).toMatchObject({
      state: 'starting',
      summary: 'Waiting for workers to report (the API has just started)',
    });
    api.send('a', { error: "can't reach Kinesis" });
    expect(api.first().diagnosis.state).toBe('worker-unable');
    api.pass(5);
    expect(api.first().diagnosis.state).toBe('unable');
  });

  it('does not blame workers for its own NATS outage, and reports the age of its data', () => {
    const api = pair();
    api.pass(40, false);
    const stale = 'This status is 40 s old, because the API is not connected to NATS';
    expect(reportStreams(api.snapshot())).toMatchObject({
      summary: '2 shards on 2 workers before the API lost its connection to NATS',
      tile: { value: 2, label: 'of 2 shards caught up', alert: null, detail: '2 workers' },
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

  it('accepts at most 100 applications', () => {
    const api = pair();
    for (let count = 1; count < 100; count += 1) api.send('a', { application: `app-${count}` });
    const before = api.snapshot();
    expect(api.send('a', { application: 'one-too-many' })).toBe('more than 100 applications');
    expect(api.snapshot()).toEqual(before);
  });

  it('accepts at most 1,000 workers of an application', () => {
    const api = listening();
    const starting = { phase: 'starting', fleet: undefined } as const;
    for (let count = 0; count < 1_000; count += 1) api.send(`worker-${count}`, starting);
    expect(api.send('one-too-many')).toBe('more than 1000 workers in app/orders');
    expect(api.send('worker-0')).toBeNull();
  });
});

describe('problems', () => {
  const lagging = (more: Partial<ShardStatus>): Status => ({ shards: [shard(17, more)] });
  const moved = (more: Partial<LeaseMove>): Status => ({ moveCount: 1, moves: [move(4, more)] });
  const over = { leasesOver: 60, recommendedWorkers: 4 };

  it.each<[Status, string]>([
    [
      lagging({ lagSeconds: 2_460, lagBeforeSeconds: 2_160 }),
      'warning: 1 shard is lagging | Shard 17 is 41 min behind, and its lag is growing. Unread records will be lost in 23 h.',
    ],
    [
      lagging({ lagSeconds: 600, lagBeforeSeconds: 900 }),
      'warning: 1 shard is lagging | Shard 17 is 10 min behind, but catching up',
    ],
    [lagging({ lagSeconds: 361 }), 'warning: 1 shard is lagging | Shard 17 is 6 min behind'],
    [lagging({ lagSeconds: 46_800 }), 'critical: 1 shard is lagging | Shard 17 is 13 h behind'],
    [
      lagging({ lagSeconds: 61, sinceSuccessSeconds: 61 }),
      'critical: 1 shard is stuck | Shard 17 is 61 s behind and stuck. Unread records will be lost in 23 h.',
    ],
    [
      { fleet: fleet({ unread: unread(3, 61), retentionSeconds: 0 }) },
      "critical: 1 shard is not being read | No worker has read shard 3 for 61 s | Unread records will be lost after the stream's retention period",
    ],
    [
      { fleet: fleet({ unread: unread(3), leasesOver: 1, recommendedWorkers: 4 }) },
      'warning: 1 shard is not being read | All workers are at their lease limit. The stream needs 4 running workers. | Unread records will be lost in 1 d',
    ],
    [
      { fleet: fleet({ ...over, unread: unread(3, 61), leasesOver: 1, overSeconds: 61 }) },
      'critical: 1 shard is not being read | All workers are at their lease limit. The stream needs 4 running workers. | Unread records will be lost in 23 h',
    ],
    [
      { loss: { shardId: toShardId(3), ageSeconds: 600 } },
      'critical: Records may have been lost | Part of shard 3 expired before it was read (noticed 10 min ago)',
    ],
    [
      { fleet: fleet({ ...over, overSeconds: 60 }) },
      'warning: Not enough workers | The stream has 60 shards more than its workers can lease. Scale to 4 workers.',
    ],
    [
      { fleet: fleet({ outputPercent: 81 }) },
      'warning: Output stream is 81% full | The workers will stop reading when their JetStream stream is full',
    ],
    [
      moved({ isLost: true }),
      'warning: 1 lease moved unexpectedly in the last 5 min | Worker a lost shard 4 (0 s ago, reason: balance)',
    ],
    [
      moved({ calmSeconds: 61 }),
      'warning: 1 lease moved unexpectedly in the last 5 min | Worker a handed over shard 4 (0 s ago, reason: balance)',
    ],
  ])('%#: is reported', (status, expected) => {
    const api = listening();
    api.send('a', status);
    expect(api.render()).toBe(expected);
  });

  it.each<Status>([
    lagging({ lagSeconds: 200, lagBeforeSeconds: 1 }),
    lagging({ lagSeconds: 60, lagBeforeSeconds: 900 }),
    { fleet: fleet({ unread: unread(3, 60), ...over, overSeconds: 59 }) },
    { fleet: fleet({ unread: unread(3, 60) }) },
    { loss: { shardId: toShardId(3), ageSeconds: 3_600 } },
    moved({ calmSeconds: 60 }),
    moved({ calmSeconds: 900, reason: 'hot' }),
    moved({ isLost: true, ageSeconds: 300 }),
  ])('%#: is not a problem', (status) => {
    const api = listening();
    api.send('a', status);
    expect(api.first().diagnosis.severity).toBe('none');
  });

  it('reports the worst problem first, and lists the others as causes', () => {
    const api = listening();
    api.send('a', {
      ...moved({ isLost: true, reason: 'not renewed in time' }),
      shards: [shard(0), shard(1, { lagSeconds: 90, sinceSuccessSeconds: 90, error: 'full' })],
    });
    expect(api.first().diagnosis).toMatchObject({
      state: 'stuck',
      causes: ['Last error: full', expect.stringMatching(/^Also: 1 lease moved unexpectedly/)],
      stillWorks: '1 of 2 shards is up to date',
      next: [{ action: 'streams' }, { path: '/runbooks/stream-lag-grows' }],
    });
  });
});
