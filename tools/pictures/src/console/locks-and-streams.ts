/** Sample locks and streams: a lock is held for hours, and a shard falls behind. */
import type { Schemas } from '@windlass/api-client';
import { ago, runbook } from './deployments.ts';

function lock(
  key: string,
  summary: string,
  waiters: string[],
  waiterCount: number,
): Schemas['Lock'] {
  const isOld = key.includes('invoice');
  const holder = {
    clientName: isOld ? 'billing-7' : 'reports-0',
    identity: 'system:serviceaccount:shop:billing',
    token: 179_824_113_008_841,
    permits: null,
    since: ago(isOld ? 252 : 13),
    sinceIsExact: true,
    heldFor: isOld ? '4 h 12 min' : '13 min',
    summary,
  };
  return {
    key,
    mode: 'exclusive',
    summary,
    permitsMax: null,
    holderCount: 1,
    holders: [holder],
    waiterCount,
    waiters: waiters.map((clientName) => ({
      clientName,
      identity: null,
      mode: 'exclusive',
      permits: null,
    })),
  };
}

export const locks = [
  lock(
    'shop/invoice-42',
    'billing-7 #179824113008841, 4 h 12 min',
    ['billing-2', 'billing-9', 'billing-4'],
    34,
  ),
  lock('shop/nightly-report', 'reports-0 #179824113009127, 13 min', [], 0),
  { ...lock('shop/uploads', '5 of 5 permits', ['thumbs-3'], 1), mode: 'semaphore' as const },
];

/** A lock with two holders. */
export const sharedLock: Schemas['Lock'] = {
  ...lock('prices', 'shared by 2', [], 0),
  mode: 'shared',
  holderCount: 2,
  holders: locks
    .slice(0, 2)
    .flatMap(({ holders }, index) => holders.map((it) => ({ ...it, token: it.token + index }))),
};

const commitIndex = 8_841_203;

function node(
  name: string,
  state: Schemas['LockNode']['state'],
  entriesBehind: number,
  summary: string,
): Schemas['LockNode'] {
  return {
    name,
    state,
    isVoter: true,
    kubernetesNode: null,
    logIndex: commitIndex - entriesBehind,
    entriesBehind,
    lastSeenAt: ago(state === 'lost' ? 6 : 0),
    summary,
  };
}

const oneNodeDown = '2 of 3 nodes are up. One more failure would lose the quorum.';
const oneRegionDown = '2 of 3 regions are up. One more failure would lose the quorum.';
const showLocks = { action: 'locks', label: 'View nodes' } as const;

export const cluster: Schemas['LockCluster'] = {
  scope: 'REGIONAL',
  region: 'us-east',
  state: 'working',
  summary: oneNodeDown,
  leader: 'lockmgr-1',
  mayFail: 0,
  sharedKubernetesNodes: [],
  term: 14,
  enforcesTenants: false,
  tenants: [],
  commitIndex,
  lockCount: 412,
  waiterCount: 35,
  nodes: [
    node('lockmgr-1', 'leading', 0, 'leader'),
    node('lockmgr-0', 'following', 0, 'up to date'),
    node('lockmgr-2', 'lost', 4_211, 'unreachable'),
  ],
  regions: [],
  problems: [
    {
      kind: 'locks',
      name: 'lockmgr-2',
      namespace: null,
      severity: 'warning',
      state: 'node-lost',
      since: ago(6),
      title: 'Lock node has not responded for 6 min',
      summary: oneNodeDown,
      causes: [],
      stillWorks: 'Locks are still available',
      next: [showLocks, runbook('lock-node-lost')],
    },
  ],
  readAt: ago(0),
};

export const globalCluster: Schemas['LockCluster'] = {
  ...cluster,
  scope: 'GLOBAL',
  summary: oneRegionDown,
  nodes: [
    node('us-east/lockmgr-0', 'leading', 0, 'leader'),
    node('us-west/lockmgr-0', 'behind', 4_211, '4,211 entries behind'),
    { ...node('eu/lockmgr-0', 'lost', 0, 'unreachable'), entriesBehind: null },
  ],
  regions: [
    { name: 'us-east', state: 'available', summary: 'available' },
    { name: 'us-west', state: 'available', summary: 'available' },
    { name: 'eu', state: 'lost', summary: 'unreachable' },
  ],
  problems: [
    {
      kind: 'locks',
      name: 'eu',
      namespace: null,
      severity: 'warning',
      state: 'region-lost',
      since: ago(14),
      title: 'Lock nodes in this region have not responded for 14 min',
      summary: oneRegionDown,
      causes: [],
      stillWorks: 'Global locks are still available',
      next: [showLocks, runbook('region-lost')],
    },
  ],
};

const noQuorum = '1 of 3 nodes is up, but a quorum needs 2.';

export const leaderless: Schemas['LockCluster'] = {
  ...cluster,
  state: 'no-leader',
  summary: noQuorum,
  leader: null,
  nodes: [
    node('lockmgr-0', 'waiting', 0, 'waiting for a leader'),
    node('lockmgr-1', 'lost', 0, 'unreachable'),
    { ...node('lockmgr-2', 'lost', 0, 'unreachable'), lastSeenAt: null },
  ],
  problems: cluster.problems.map((problem) => ({
    ...problem,
    name: 'REGIONAL locks',
    severity: 'critical',
    title: 'Unavailable for 6 min',
    summary: `Locks cannot be acquired or renewed. ${noQuorum}`,
    stillWorks: null,
  })),
};

const lag =
  'Shard 17 is 41 min behind, and its lag is growing. Unread records will be lost in 23 h.';
const silence = 'unresponsive for 12 s (8 shards not reassigned yet)';

export const streamDiagnosis: Schemas['Diagnosis'] = {
  kind: 'stream',
  name: 'kds-consumer',
  namespace: null,
  severity: 'warning',
  state: 'behind',
  since: null,
  title: '2 shards are lagging',
  summary: lag,
  causes: [`Also: 1 worker is unhealthy. Worker kds-consumer-2 has been ${silence}`],
  stillWorks: '18 of 30 shards are up to date',
  next: [{ action: 'streams', label: 'View workers and shards' }, runbook('stream-lag-grows')],
};

const shard = (number: number) => ({ id: `shardId-${number}`, name: `shard ${number}` });

type Worker = Schemas['StreamApplication']['workers'][number];

function worker(index: number, count: number, stride = 10): Worker {
  const shards = Array.from({ length: count }, (_, offset) => {
    const number = index * stride + offset;
    const lags = { 3: 'minutes', 17: 'long' } as const;
    const size = number === 3 || number === 17 ? lags[number] : ('seconds' as const);
    return {
      ...shard(number),
      lagSeconds: { seconds: 1, minutes: 180, long: 2_460 }[size],
      lagBeforeSeconds: null,
      lag: size,
      state: size === 'seconds' ? ('caught-up' as const) : ('lagging' as const),
    };
  });
  return {
    name: `kds-consumer-${index}`,
    state: 'running',
    summary: `reading ${count} shards`,
    heardAt: ago(0),
    shards,
  };
}

function unhealthy(of: Worker, state: Worker['state'], summary: string): Worker {
  return { ...of, state, summary, shards: of.shards.map((it) => ({ ...it, state: 'unread' })) };
}

/** With a gap, in which NATS was down. */
const lagSeconds = Array.from({ length: 120 }, (_, step) =>
  step > 14 && step < 22 ? null : Math.max(2 + (step % 3), 30 * (step - 37)),
);

/** A worker has just crashed. */
export const streams: Schemas['Streams'] = {
  state: 'current',
  summary: '30 shards on 2 workers, 2 behind, 10 unread',
  asOf: ago(0),
  startedAt: ago(600),
  applications: [
    {
      name: 'kds-consumer',
      stream: 'clicks',
      summary: '30 shards, 2 of 3 workers up, at most 10 per worker',
      diagnosis: streamDiagnosis,
      shardCount: 30,
      workerCount: 2,
      shardsPerWorkerMax: 10,
      retentionSeconds: 86_400,
      workers: [worker(0, 10), worker(1, 10), unhealthy(worker(2, 8), 'silent', silence)],
      lagHistory: {
        startsAt: ago(59.5),
        stepSeconds: 30,
        lagSeconds,
        summary: 'Latest: 41 min, peak: 41 min',
      },
      otherWorkers: [],
      unread: [28, 29].map((number) => ({ ...shard(number), since: ago(0.2) })),
      behindCount: 2,
      behind: [
        {
          ...shard(17),
          lagSeconds: 2_460,
          lagBeforeSeconds: 2_160,
          worker: 'kds-consumer-1',
          lostInSeconds: 83_000,
          error: null,
          summary: lag,
        },
        {
          ...shard(3),
          lagSeconds: 180,
          lagBeforeSeconds: null,
          worker: 'kds-consumer-0',
          lostInSeconds: null,
          error: null,
          summary: 'Shard 3 is 3 min behind',
        },
      ],
      moves: [
        {
          ...shard(4),
          at: ago(12),
          from: 'kds-consumer-2',
          to: 'kds-consumer-0',
          reason: 'balance',
        },
        {
          ...shard(19),
          at: ago(16),
          from: 'kds-consumer-0',
          to: 'kds-consumer-1',
          reason: 'expired',
        },
      ],
    },
  ],
};

const denied = 'AccessDeniedException: not authorized to perform kinesis:GetRecords on clicks';

/** Hundreds of shards, 20 minutes after the API has started. */
export const largeStreams: Schemas['Streams'] = {
  ...streams,
  startedAt: ago(20),
  applications: streams.applications.map((application) => ({
    ...application,
    summary: '480 shards, 6 workers, at most 80 per worker',
    workerCount: 6,
    shardsPerWorkerMax: 80,
    workers: [
      ...[0, 1, 2, 3, 4].map((index) => worker(index, 80, 80)),
      unhealthy(worker(5, 78, 80), 'unable', denied),
    ],
    otherWorkers: ['kcl-0'],
    lagHistory: {
      ...application.lagHistory,
      lagSeconds: lagSeconds.map((seconds, step) => (step < 80 ? null : seconds)),
    },
  })),
};
