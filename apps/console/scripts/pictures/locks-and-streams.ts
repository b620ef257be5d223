/** Sample locks and streams: a lock is held for hours, and a shard falls behind. */
import type { Schemas } from '@windlass/api-client';
import { ago, runbook } from './deployments.ts';

function lock(
  key: string,
  summary: string,
  waiters: string[],
  waiterCount: number,
): Schemas['Lock'] {
  const holder = {
    clientName: 'billing-7',
    identity: null,
    token: 179_824_113_008_841,
    permits: null,
    since: ago(252),
    sinceIsExact: true,
    heldFor: '4 h 12 min',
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
    'invoice-42',
    'billing-7 #179824113008841, 4 h 12 min',
    ['billing-2', 'billing-9', 'billing-4'],
    34,
  ),
  lock('nightly-report', 'reports-0 #179824113009127, 13 min', [], 0),
  lock('uploads', '5 of 5 permits', ['thumbs-3'], 1),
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

const commitIndex = 1_000_004_812_337;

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
    logIndex: commitIndex - entriesBehind,
    entriesBehind,
    summary,
  };
}

const allNodesUp = '3 of 3 nodes are up. The cluster can tolerate 1 failure.';
const oneRegionDown = '2 of 3 regions are up. One more failure would lose the quorum.';
const showLocks = { action: 'locks', label: 'View nodes' } as const;

export const cluster: Schemas['LockCluster'] = {
  scope: 'REGIONAL',
  region: 'us-east',
  state: 'working',
  summary: allNodesUp,
  leader: 'lockmgr-1',
  mayFail: 1,
  enforcesTenants: false,
  tenants: [],
  commitIndex,
  lockCount: 3,
  waiterCount: 35,
  nodes: [
    node('lockmgr-1', 'leading', 0, 'leader'),
    node('lockmgr-0', 'following', 0, 'up to date'),
    node('lockmgr-2', 'behind', 4_211, '4,211 entries behind'),
  ],
  regions: [],
  problems: [
    {
      kind: 'locks',
      name: 'lockmgr-2',
      namespace: null,
      severity: 'warning',
      state: 'node-behind',
      since: ago(2),
      title: 'Lock node has been lagging for 2 min (4,211 entries behind)',
      summary: allNodesUp,
      causes: [],
      stillWorks: 'REGIONAL locks are still available',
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
    node('us-west/lockmgr-0', 'following', 0, 'up to date'),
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
      stillWorks: 'GLOBAL locks are still available',
      next: [showLocks, runbook('region-lost')],
    },
  ],
};

const lag =
  'Shard 17 is 41 min behind, and its lag is growing. Unread records will be lost in 23 h.';

export const streamDiagnosis: Schemas['Diagnosis'] = {
  kind: 'stream',
  name: 'kds-consumer',
  namespace: null,
  severity: 'warning',
  state: 'behind',
  since: null,
  title: '1 shard is lagging',
  summary: lag,
  causes: [],
  stillWorks: '28 of 30 shards are up to date',
  next: [{ action: 'streams', label: 'View workers and shards' }, runbook('stream-lag-grows')],
};

const shard = (number: number) => ({ id: `shardId-${number}`, name: `shard ${number}` });

function worker(index: number, count: number): Schemas['StreamApplication']['workers'][number] {
  const shards = Array.from({ length: count }, (_, offset) => {
    const number = index * 10 + offset;
    const lags = { 3: 'minutes', 17: 'long' } as const;
    const size = number === 3 || number === 17 ? lags[number] : ('seconds' as const);
    return {
      ...shard(number),
      lagSeconds: { seconds: 1, minutes: 180, long: 2_460 }[size],
      lagBeforeSeconds: null,
      lag: size,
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

const silence = 'unresponsive for 12 s (8 shards not reassigned yet)';

/** A little later than the overview: a worker has crashed. */
export const streams: Schemas['Streams'] = {
  state: 'current',
  summary: '30 shards on 2 workers, 2 behind, 2 unread',
  asOf: ago(0),
  applications: [
    {
      name: 'kds-consumer',
      stream: 'test-stream',
      summary: '30 shards, 2 workers, at most 10 per worker',
      diagnosis: {
        ...streamDiagnosis,
        causes: [`Also: 1 worker is unhealthy. Worker kds-consumer-2 has been ${silence}`],
        stillWorks: '18 of 30 shards are up to date',
      },
      shardCount: 30,
      workerCount: 2,
      shardsPerWorkerMax: 10,
      retentionSeconds: 86_400,
      workers: [
        worker(0, 10),
        worker(1, 10),
        { ...worker(2, 8), state: 'silent', summary: silence },
      ],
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
