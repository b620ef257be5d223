/**
 * What is wrong with the lock manager, and since when. A long queue isn't a problem: elections
 * always have one.
 */
import { formatAge, formatCount, formatNumber } from '@windlass/base';
import {
  type Diagnosis,
  type PartReport,
  runbook,
  type Tile,
  toDiagnosis,
} from '@windlass/diagnosis';
import {
  type ClusterView,
  countVoters,
  formatUp,
  type LockNode,
  neverCaughtUp,
} from './cluster-view.ts';
import { describeQueue } from './contention.ts';

export type LockCluster = Omit<ClusterView, 'nodes'> & {
  readonly nodes: readonly (LockNode & { readonly lastSeenAt: string | null })[];
  readonly problems: readonly Diagnosis[];
  readonly readAt: string;
};

/** The API polls every 10 s. After a longer gap, it can't know when a new state began. */
const gapMsMax = 30_000;

const showNodes = { action: 'locks', label: 'View nodes' } as const;

/** When the API first saw the current state of the cluster, of each node and of each region. */
export type History = {
  readonly readAtMs: number;
  readonly since: ReadonlyMap<string, { readonly atMs: number; readonly isExact: boolean }>;
  /** When each node was last known to be up. Null: never. */
  readonly lastSeenAt: ReadonlyMap<string, string | null>;
};

type NamedState = { readonly name: string; readonly state: string };

const toHistoryKey = ({ name, state }: NamedState) => `${name} ${state}`;

/** @param earlier null for the first reading */
export function updateHistory(
  earlier: History | null,
  view: ClusterView,
  readAtMs: number,
): History {
  const isExact = earlier !== null && readAtMs - earlier.readAtMs <= gapMsMax;
  const since = [{ name: view.scope, state: view.state }, ...view.nodes, ...view.regions]
    .map(toHistoryKey)
    .map((key) => [key, earlier?.since.get(key) ?? { atMs: readAtMs, isExact }] as const);
  const lastSeenAt = view.nodes.map(({ name, state }) => {
    const isUp = state !== 'lost' && state !== 'unknown';
    const at = isUp ? new Date(readAtMs).toISOString() : earlier?.lastSeenAt.get(name);
    return [name, at ?? null] as const;
  });
  return { readAtMs, since: new Map(since), lastSeenAt: new Map(lastSeenAt) };
}

/** @param history includes this view */
export function presentCluster(view: ClusterView, history: History): LockCluster {
  const { lastSeenAt, readAtMs } = history;
  return {
    ...view,
    nodes: view.nodes.map((node) => ({ ...node, lastSeenAt: lastSeenAt.get(node.name) ?? null })),
    problems: [...diagnoseCluster(view, history), ...diagnoseSharedNodes(view)],
    readAt: new Date(readAtMs).toISOString(),
  };
}

/** `duration` looks like ` for 14 min`. It is empty if the API has only just seen the state. */
function getStateAge({ readAtMs, since }: History, subject: NamedState) {
  const { atMs, isExact } = since.get(toHistoryKey(subject)) ?? { atMs: readAtMs, isExact: false };
  const ageMs = readAtMs - atMs;
  return {
    since: new Date(atMs),
    duration: ageMs < 1_000 ? '' : ` for ${isExact ? '' : 'at least '}${formatAge(ageMs)}`,
  };
}

function diagnoseCluster(view: ClusterView, history: History): Diagnosis[] {
  const { scope } = view;
  if (view.state === 'off') return [];
  if (view.state !== 'working') return [diagnoseOutage(view, history)];
  // For GLOBAL, only whole regions count. Each region's own API reports its nodes.
  const members = scope === 'GLOBAL' ? view.regions : view.nodes;
  const lostState = scope === 'GLOBAL' ? 'region-lost' : 'node-lost';
  const stillWorks = `${scope === 'GLOBAL' ? 'Global locks' : 'Locks'} are still available`;
  return members
    .filter(({ state }) => state === 'lost' || state === 'behind')
    .map((member) => {
      const { name, state, summary } = member;
      const { since, duration } = getStateAge(history, member);
      const noun = scope === 'GLOBAL' ? 'Lock nodes in this region have' : 'Lock node has';
      const loss = summary === neverCaughtUp ? summary : `not responded${duration}`;
      return toDiagnosis(
        { kind: 'locks', scope, name, stillWorks },
        {
          severity: 'warning',
          state: state === 'lost' ? lostState : 'node-behind',
          since,
          title: `${noun} ${state === 'lost' ? loss : `been lagging${duration} (${summary})`}`,
          summary: view.summary,
          next: [showNodes, runbook(scope === 'GLOBAL' ? 'region-lost' : 'lock-node-lost')],
        },
      );
    });
}

function diagnoseSharedNodes(view: ClusterView): Diagnosis[] {
  const { scope, state, summary, nodes, sharedKubernetesNodes: shared } = view;
  if (state !== 'working' || shared.length === 0) return [];
  const listNames = (on: string) =>
    nodes.flatMap((it) => (it.kubernetesNode === on ? it.name : []));
  return [
    toDiagnosis(
      { kind: 'locks', scope, name: `${scope} locks`, stillWorks: 'Locks are still available' },
      {
        severity: 'warning',
        state: 'shared-kubernetes-node',
        since: null,
        title: 'Lock nodes share a Kubernetes node',
        summary,
        causes: shared.map((on) => `${on} runs ${listNames(on).toSorted().join(', ')}`),
        next: [showNodes, runbook('lock-nodes-together')],
      },
    ),
  ];
}

function diagnoseOutage(
  { scope, state, summary, nodes }: ClusterView,
  history: History,
): Diagnosis {
  const { since, duration } = getStateAge(history, { name: scope, state });
  const globalPage = state === 'stopped' ? 'two-groups' : 'region-lost';
  const stillWorks = scope === 'GLOBAL' ? 'Regional locks do not need other regions' : null;
  return toDiagnosis(
    { kind: 'locks', scope, name: `${scope} locks`, stillWorks },
    {
      severity: 'critical',
      state: state === 'stopped' ? state : 'no-leader',
      since,
      title: `Unavailable${duration}`,
      summary: `Locks cannot be acquired or renewed. ${summary}`,
      causes: nodes.flatMap((node) =>
        node.state === 'lost' ? `${node.name} is ${node.summary}` : [],
      ),
      next: [showNodes, runbook(scope === 'GLOBAL' ? globalPage : 'lock-quorum-lost')],
    },
  );
}

/** @param globalCluster null if it is unknown */
export function reportLocks(regional: LockCluster, globalCluster: LockCluster | null): PartReport {
  const { up, total } = countVoters(regional.nodes);
  const { lockCount: locks, waiterCount: waiters } = regional;
  const regions = globalCluster?.regions ?? [];
  const regionsAvailable = regions.filter(({ state }) => state === 'available').length;
  const regionalLine =
    regional.state === 'working'
      ? `${formatUp(up, total, 'node')}, ${describeQueue(waiters)}`
      : 'Unavailable';
  const globalState = globalCluster?.state === 'working' ? 'available' : 'unavailable';
  const globalLine =
    regionsAvailable > 0 ? formatUp(regionsAvailable, regions.length, 'region') : globalState;
  return {
    summary:
      globalCluster === null || globalCluster.state === 'off'
        ? regionalLine
        : `${regionalLine}; GLOBAL: ${globalLine}`,
    counts: {
      nodes: total,
      nodesAnswering: up,
      locks,
      waiters,
      regions: regions.length,
      regionsAvailable,
    },
    tile: toLocksTile(regional, globalCluster),
    problems: [
      ...regional.problems,
      ...(globalCluster?.problems ?? []),
      ...findPartialMembers(regional, globalCluster),
    ],
    readAtMs: Math.min(Date.parse(regional.readAt), Date.parse((globalCluster ?? regional).readAt)),
  };
}

const nodeTones = {
  leading: 'healthy',
  following: 'healthy',
  behind: 'warning',
  waiting: 'warning',
  lost: 'critical',
  unknown: 'quiet',
} as const;

/** Each node has its own segment. */
function toLocksTile(regional: LockCluster, globalCluster: LockCluster | null): Tile {
  const { state, nodes, lockCount, waiterCount } = regional;
  const isWorking = state === 'working';
  const lost = [...nodes, ...(globalCluster?.regions ?? [])].filter((it) => it.state === 'lost');
  const alerts = [
    ...(isWorking ? [] : ['Unavailable']),
    ...(isWorking && globalCluster?.problems[0]?.severity === 'critical'
      ? ['GLOBAL unavailable']
      : []),
    ...lost.map(({ name, summary }) => `${name} ${summary}`),
  ];
  return {
    value: nodes.filter((it) => it.state !== 'lost' && it.state !== 'unknown').length,
    label: `of ${formatCount(nodes.length, 'node')} up`,
    segments: nodes.map((it) => ({
      count: 1,
      tone: nodeTones[it.state],
      label: `${it.name}: ${it.summary}`,
    })),
    alert: alerts.join(' · ') || null,
    detail: isWorking
      ? `${formatNumber(lockCount)} held · ${formatNumber(waiterCount)} waiting`
      : null,
  };
}

/** The nodes of this region that are members of only one of the two Raft groups. */
function findPartialMembers(regional: LockCluster, globalCluster: LockCluster | null): Diagnosis[] {
  if (regional.state !== 'working' || globalCluster?.state !== 'working') return [];
  const prefix = `${regional.region}/`;
  const inRegion = new Set(regional.nodes.map(({ name }) => name));
  const inGlobal = new Set(
    globalCluster.nodes.flatMap(({ name }) =>
      name.startsWith(prefix) ? name.slice(prefix.length) : [],
    ),
  );
  const names = [...inRegion, ...inGlobal].filter(
    (name) => inRegion.has(name) !== inGlobal.has(name),
  );
  const stillWorks = 'Locks are still available, but tolerate fewer failures';
  return names.toSorted().map((name) => {
    const [joined, missing] = inRegion.has(name)
      ? (['REGIONAL', 'GLOBAL'] as const)
      : (['GLOBAL', 'REGIONAL'] as const);
    return toDiagnosis(
      { kind: 'locks', scope: missing, name, stillWorks },
      {
        severity: 'warning',
        state: 'node-half-joined',
        since: null,
        title: 'Membership change is incomplete',
        summary: `This lock node is in the ${joined} Raft group, but not in the ${missing} one`,
        causes: ['An AddMember or RemoveMember call did not finish. Repeat it.'],
        next: [showNodes, runbook('lock-members')],
      },
    );
  });
}
