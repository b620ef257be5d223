import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { LockMode, LockSchema } from '@windlass/proto/lock/v1';
import { MemberRole, StatusResponseSchema } from '@windlass/proto/lock/v1/cluster';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type ClusterView, isConclusive, toClusterView } from './cluster-view.ts';
import { watchCluster } from './cluster-watch.ts';
import { describeLongestContended } from './contention.ts';
import { presentLock } from './lock-view.ts';
import type { LockNodes } from './nodes.ts';
import { diagnoseCluster, reportLocks, updateHistory } from './problems.ts';
import { createSharedCalls } from './shared-calls.ts';

const minuteMs = 60_000;
const nodes = ['lockmgr-0', 'lockmgr-1', 'lockmgr-2'];
const regions = ['east/lockmgr-0', 'eu/lockmgr-0', 'west/lockmgr-0'];

/** @param progress for each member, the match index and whether it answers the leader */
function status(
  names: readonly string[],
  own: number,
  fields: Omit<MessageInitShape<typeof StatusResponseSchema>, '$typeName' | '$unknown'>,
  progress: readonly (readonly [number, boolean?])[] = [],
) {
  const members = names.map((name, index) => {
    const [match = 0, active] = progress[index] ?? [];
    const reported = { matchIndex: BigInt(match), ...(active === undefined ? {} : { active }) };
    return { id: BigInt(index + 1), name, role: MemberRole.VOTER, ...reported };
  });
  const log = { term: 2n, commitIndex: 9_000n, lastIndex: 9_000n };
  const node = { memberId: BigInt(own + 1), name: names[own] ?? '', region: 'east' };
  return create(StatusResponseSchema, { ...node, ...log, members, ...fields });
}

const leads = { role: 'leader', leaderId: 2n };
const follows = { role: 'follower', leaderId: 2n };
const alone = { role: 'pre-candidate' };
const current = [9_000, true] as const;
const withThird = (third: readonly [number, boolean]) =>
  status(nodes, 1, { ...leads, waiterCount: 34n }, [current, current, third]);
const withEu = (available: boolean) =>
  status(regions, 0, {
    ...leads,
    leaderId: 1n,
    regions: [
      { id: 'east', available: true },
      { id: 'eu', available },
      { id: 'west', available: true },
    ],
  });

/** The sentences, when the API has seen this state for 14 minutes, since its start. */
function reported(view: ClusterView) {
  const history = updateHistory(updateHistory(null, view, 0), view, 14 * minuteMs);
  const deps = view.scope === 'GLOBAL' ? view.regions : view.nodes;
  return [
    view.summary,
    ...deps.map(({ name, summary }) => `${name}: ${summary}`),
    ...diagnoseCluster(view, history).map(
      ({ severity, name, summary, next }) => `${severity} ${name}: ${summary} ${next.at(-1)?.path}`,
    ),
  ];
}

describe('the cluster', () => {
  it("doesn't work while its leader hears from no majority", () => {
    const cutOff = status(nodes, 1, leads, [[0, false], current, [0, false]]);
    expect(toClusterView('REGIONAL', [cutOff]).summary).toBe(
      'no leader: 1 of 3 answers, 2 are needed',
    );
  });

  it('names the nodes that are members of only one group', () => {
    const read = (scope: 'REGIONAL' | 'GLOBAL', names: readonly string[]) => ({
      ...toClusterView(scope, [status(names, 1, leads)]),
      problems: [],
      readAt: new Date(0).toISOString(),
    });
    const global = ['east/lockmgr-0', 'east/lockmgr-1', 'east/lockmgr-3', 'west/lockmgr-2'];
    expect(reportLocks(read('REGIONAL', nodes), read('GLOBAL', global)).problems).toMatchObject([
      { name: 'lockmgr-2', state: 'node-half-joined', scope: 'GLOBAL' },
      { name: 'lockmgr-3', state: 'node-half-joined', scope: 'REGIONAL' },
    ]);
  });

  it("is the leader's view, even if the API only reaches a follower", () => {
    const follower = status(nodes, 0, { ...follows, leader: withThird([4_789, true]) });
    expect(isConclusive('REGIONAL', follower)).toBe(true);
    expect(reported(toClusterView('REGIONAL', [follower]))).toEqual([
      '3 of 3 answer, 1 may fail',
      'lockmgr-1: leads',
      'lockmgr-0: up to date',
      'lockmgr-2: 4,211 entries behind',
      'warning lockmgr-2: lock node has lagged for at least 14 min: 4,211 entries behind /runbooks/lock-node-lost',
    ]);
  });

  it('has no number for a node without data, because a log does not start at 0', () => {
    const empty = status(nodes, 2, { ...follows, lastIndex: 0n, leader: withThird([0, true]) });
    expect(reported(toClusterView('REGIONAL', [empty]))).toContain('lockmgr-2: catching up');
  });

  it('asks all nodes if they are of an older version', () => {
    const leader = status(nodes, 1, leads, [[9_000], [9_000], [8_000]]);
    expect(isConclusive('REGIONAL', leader)).toBe(false);
    expect(reported(toClusterView('REGIONAL', [status(nodes, 0, follows), leader]))).toEqual([
      '2 of 3 answer, no other may fail',
      'lockmgr-1: leads',
      'lockmgr-0: up to date',
      'lockmgr-2: no answer',
      'warning lockmgr-2: lock node has not answered for at least 14 min /runbooks/lock-node-lost',
    ]);
  });

  it('says which nodes answer without a leader, as one problem', () => {
    expect(reported(toClusterView('REGIONAL', [status(nodes, 0, alone)]))).toEqual([
      'no leader: 1 of 3 answers, 2 are needed',
      'lockmgr-0: answers, has no leader',
      'lockmgr-1: no answer',
      'lockmgr-2: no answer',
      'critical REGIONAL locks: none granted or renewed for at least 14 min; no leader: 1 of 3 answers, 2 are needed /runbooks/lock-quorum-lost',
    ]);
  });

  it('names a lost region', () => {
    expect(reported(toClusterView('GLOBAL', [withEu(false)]))).toEqual([
      '2 of 3 regions answer, no other region may fail',
      'east: available',
      'eu: no answer: no other region may fail',
      'west: available',
      'warning eu: its lock nodes have not answered for at least 14 min /runbooks/region-lost',
    ]);
  });

  it.each([
    [status(regions, 0, alone), /^critical GLOBAL.* 2 of 3 regions must .*region-lost$/],
    [status(regions, 0, { role: 'leader', suspended: true }), /^critical GLOBAL.*two-groups$/],
    [status([], 0, { role: 'forming', name: 'east/lockmgr-0' }), /^critical .* work together yet/],
    [withThird(current), /^no GLOBAL locks/],
  ])('says why there are no GLOBAL locks (%#)', (response, expected) => {
    expect(reported(toClusterView('GLOBAL', [response])).at(-1)).toMatch(expected);
  });

  it('knows since when a problem exists, if the API has seen it begin', () => {
    const well = toClusterView('REGIONAL', [withThird(current)]);
    const lost = toClusterView('REGIONAL', [withThird([8_000, false])]);
    const before = updateHistory(updateHistory(null, lost, 0), well, 10_000);
    const history = updateHistory(updateHistory(before, lost, 20_000), lost, 50_000);
    expect(diagnoseCluster(well, before)).toEqual([]);
    expect(diagnoseCluster(lost, history)).toMatchObject([
      { since: '1970-01-01T00:00:20.000Z', summary: 'lock node has not answered for 30 s' },
    ]);
  });

  it('is reported from the last answer while the nodes are slow', async () => {
    const stopping = new AbortController();
    onTestFinished(() => stopping.abort());
    const statuses = vi.fn<LockNodes['statuses']>((scope) =>
      Promise.resolve([scope === 'GLOBAL' ? withEu(true) : withThird(current)]),
    );
    const watch = watchCluster({ statuses }, stopping.signal);
    const report = await watch.report();
    expect(report.summary).toBe('3 of 3 nodes, 34 clients wait; GLOBAL: any region may fail');
    statuses.mockReturnValue(new Promise(() => undefined));
    watch.clear();
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const late = watch.report();
    await vi.advanceTimersByTimeAsync(300);
    expect(await late).toEqual(report);
  });
});

describe('a lock', () => {
  it('is the longest contended one of both scopes, unless it is an election', () => {
    const held = (scope: 'GLOBAL' | 'REGIONAL', key: string, minutes: number, value = '') => {
      const holder = { clientName: 'a', token: 7n, heldMinMs: BigInt(minutes * minuteMs) };
      const holders = [{ ...holder, metadata: Buffer.from(value) }];
      return { scope, lock: create(LockSchema, { key, holders, waiterCount: 5 }) };
    };
    const locks = [
      held('REGIONAL', 'short', 1),
      held('GLOBAL', 'long', 20),
      held('REGIONAL', 'leader', 90, 'a'),
    ];
    expect(describeLongestContended(locks)).toBe(
      'longest contended: GLOBAL long (a #7, at least 20 min), 5 clients wait',
    );
  });

  it.each([
    [252, 253, 'billing-7 #8841, 4 h 12 min'],
    [240, 0, 'billing-7 #8841, at least 4 h'],
    [240, 300, 'billing-7 #8841, at least 4 h'],
    [0, 0.5, 'billing-7 #8841, less than 1 min'],
    [0, 0, 'billing-7 #8841'],
  ])('that is held for %d to %d minutes is "%s"', (min, max, summary) => {
    const age = { heldMinMs: BigInt(min * minuteMs), heldMaxMs: BigInt(max * minuteMs) };
    const holders = [{ clientName: 'billing-7', token: 8841n, ...age }];
    expect(presentLock(create(LockSchema, { holders }), 0).summary).toBe(summary);
  });

  it.each([
    [2, '5 of 5 permits', 5],
    [3, 'at least 6 of 9 permits', 9],
  ])('with %d holders of permits is "%s"', (holderCount, summary, limit) => {
    const holders = [{ permits: 2 }, { permits: 3 }];
    const lock = create(LockSchema, { mode: LockMode.SEMAPHORE, limit, holders, holderCount });
    expect(presentLock(lock, 0).summary).toBe(summary);
  });
});

describe('a shared call', () => {
  it('is made once while it runs, and once in 2 s, even if it fails', async () => {
    let nowMs = 0;
    const calls = createSharedCalls<never>(() => nowMs);
    const load = vi.fn<() => Promise<never>>(() => Promise.reject(new Error('away')));
    const get = (atMs: number) => {
      nowMs = atMs;
      return expect(calls.get('a', load)).rejects.toThrow('away');
    };
    await Promise.all([get(0), get(5_000)]);
    expect(load).toHaveBeenCalledTimes(1);
    await get(5_000);
    await get(6_999);
    expect(load).toHaveBeenCalledTimes(2);
  });

  it('is refused after 50 different ones', async () => {
    const calls = createSharedCalls<null>(() => 0);
    const get = (question: number) => calls.get(String(question), () => Promise.resolve(null));
    await Promise.all(Array.from({ length: 50 }, (_, question) => get(question)));
    await expect(get(50)).rejects.toMatchObject({ code: 'rate-limited' });
    expect(await get(0)).toBeNull();
  });
});
