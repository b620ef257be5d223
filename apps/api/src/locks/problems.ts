/**
 * What is wrong with the lock manager, and since when. Pure. A long queue isn't a problem:
 * elections always have one.
 */
import { formatAge } from '@windlass/base';
import { type Diagnosis, type PartReport, runbook } from '../overview/diagnosis.ts';
import { type ClusterView, countVoters } from './cluster-view.ts';
import { describeQueue } from './contention.ts';
import type { LockCluster } from './schemas.ts';

/** The API looks every 10 s. After a longer gap, it can't know when a new state began. */
const gapMsMax = 30_000;

type Since = { readonly atMs: number; readonly isExact: boolean };

/** Since when the API has seen the current state of the cluster, of each node and each region. */
export type History = { readonly readAtMs: number; readonly since: ReadonlyMap<string, Since> };

/** @param earlier null for the first reading */
export function updateHistory(
  earlier: History | null,
  view: ClusterView,
  readAtMs: number,
): History {
  const isExact = earlier !== null && readAtMs - earlier.readAtMs <= gapMsMax;
  const keys = [{ name: view.scope, state: view.state }, ...view.nodes, ...view.regions].map(
    toHistoryKey,
  );
  const since = keys.map(
    (key) => [key, earlier?.since.get(key) ?? { atMs: readAtMs, isExact }] as const,
  );
  return { readAtMs, since: new Map(since) };
}

/** @param history includes this view */
export function diagnoseCluster(view: ClusterView, history: History): Diagnosis[] {
  if (view.state === 'off') return [];
  if (view.state !== 'working') return [diagnoseClusterOutage(view, history)];
  const warning = {
    kind: 'locks',
    scope: view.scope,
    namespace: null,
    severity: 'warning',
  } as const;
  if (view.scope === 'GLOBAL') {
    // Each region's own API reports its single nodes.
    return view.regions
      .filter(({ state }) => state === 'lost')
      .map((region) => {
        const { since, duration } = getStateAge(history, region);
        return {
          ...warning,
          name: region.name,
          state: 'region-lost',
          since,
          summary: `its lock nodes have not answered${duration}`,
          causes: [],
          stillWorks: `GLOBAL locks work: ${view.summary}`,
          next: [showLocks, runbook('region-lost')],
        };
      });
  }
  return view.nodes
    .filter(({ state }) => state === 'lost' || state === 'behind')
    .map((node) => {
      const { since, duration } = getStateAge(history, node);
      return {
        ...warning,
        name: node.name,
        state: `node-${node.state}`,
        since,
        summary:
          node.state === 'lost'
            ? `lock node has not answered${duration}`
            : `lock node has lagged${duration}: ${node.summary}`,
        causes: [],
        stillWorks: `locks work: ${view.summary}`,
        next: [showLocks, runbook('lock-node-lost')],
      };
    });
}

/** @param global null if it is unknown */
export function reportLocks(regional: LockCluster, global: LockCluster | null): PartReport {
  const [nodesAnswering, nodes] = countVoters(regional.nodes);
  const { lockCount: locks, waiterCount: waiters } = regional;
  const own =
    regional.state === 'working'
      ? `${nodesAnswering} of ${nodes} nodes, ${describeQueue(waiters)}`
      : regional.summary;
  const regions = global?.regions ?? [];
  const regionsAvailable = regions.filter(({ state }) => state === 'available').length;
  return {
    summary: global === null || global.state === 'off' ? own : `${own}; GLOBAL: ${global.summary}`,
    counts: { nodes, nodesAnswering, locks, waiters, regions: regions.length, regionsAvailable },
    problems: [
      ...regional.problems,
      ...(global?.problems ?? []),
      ...findHalfJoined(regional, global),
    ],
    readAtMs: Math.min(Date.parse(regional.readAt), Date.parse((global ?? regional).readAt)),
  };
}

const showLocks = { action: 'locks', label: 'nodes' } as const;

/** The nodes of this region that are members of only one of the two groups. */
function findHalfJoined(regional: LockCluster, global: LockCluster | null): Diagnosis[] {
  if (regional.state !== 'working' || global?.state !== 'working') return [];
  const prefix = `${regional.region}/`;
  const inRegion = new Set(regional.nodes.map(({ name }) => name));
  const inGlobal = new Set(
    global.nodes.flatMap(({ name }) => (name.startsWith(prefix) ? name.slice(prefix.length) : [])),
  );
  const names = [...inRegion, ...inGlobal].filter(
    (name) => inRegion.has(name) !== inGlobal.has(name),
  );
  return names.toSorted().map((name) => {
    const [joined, missing] = inRegion.has(name)
      ? (['REGIONAL', 'GLOBAL'] as const)
      : (['GLOBAL', 'REGIONAL'] as const);
    return {
      kind: 'locks',
      scope: missing,
      name,
      namespace: null,
      severity: 'warning',
      state: 'node-half-joined',
      since: null,
      summary: `lock node has half joined: it is a member for ${joined} locks, but not for ${missing} locks`,
      causes: ['AddMember or RemoveMember has not finished: repeat it'],
      stillWorks: 'locks work, but tolerate fewer failures',
      next: [showLocks, runbook('lock-members')],
    };
  });
}

function diagnoseClusterOutage(view: ClusterView, history: History): Diagnosis {
  const { scope, state } = view;
  const { since, duration } = getStateAge(history, { name: scope, state });
  const lost = view.nodes.filter((node) => node.state === 'lost');
  const pageOfGlobal = state === 'stopped' ? 'two-groups' : 'region-lost';
  return {
    kind: 'locks',
    scope,
    name: `${scope} locks`,
    namespace: null,
    severity: 'critical',
    state,
    since,
    summary: `none granted or renewed${duration === '' ? ' right now' : duration}; ${view.summary}`,
    causes: lost.map(({ name }) => `${name} does not answer`),
    stillWorks: scope === 'GLOBAL' ? 'REGIONAL locks do not depend on this' : null,
    next: [showLocks, runbook(scope === 'GLOBAL' ? pageOfGlobal : 'lock-quorum-lost')],
  };
}

type NamedState = { readonly name: string; readonly state: string };

function toHistoryKey({ name, state }: NamedState): string {
  return `${name} ${state}`;
}

/** `duration` is such as ` for 14 min`, and empty if the API has only just seen it. */
function getStateAge({ readAtMs, since }: History, subject: NamedState) {
  const { atMs, isExact } = since.get(toHistoryKey(subject)) ?? { atMs: readAtMs, isExact: false };
  const ageMs = readAtMs - atMs;
  return {
    since: new Date(atMs).toISOString(),
    duration: ageMs < 1_000 ? '' : ` for ${isExact ? '' : 'at least '}${formatAge(ageMs)}`,
  };
}
