import { once } from 'node:events';
import { type PassThrough, Readable } from 'node:stream';
import { WindlassError } from '@windlass/errors';
import { type KubeClient, KubeError } from '@windlass/kube';
import type { Pod } from '@windlass/kube-model';
import type { Log } from '@windlass/telemetry';
import type { FastifyReply } from 'fastify';
import { afterEach, assert, beforeEach, describe, expect, it, vi } from 'vitest';
import { podEndWaitMs } from '../common/cluster/pod-end.ts';
import { presentPod } from '../common/cluster/pods.ts';
import { accessCheckMs, outageMsMax } from '../common/cluster/supervise.ts';
import { memoryPreview } from '../testing/previews.ts';
import { testCaller } from '../testing/teams.ts';
import { chooseLogs, type LogChoice } from './choose-logs.ts';
import { type LogQuery, sendLogs } from './log-endpoint.ts';
import {
  createLogStreams,
  type Follow,
  followMaxMs,
  type LogStreams,
  logStreamLimits,
} from './log-streams.ts';
import { followLog, type LogRead, lineLengthMax, readLogs } from './logs.ts';

const image = { image: 'web:1', imageID: '' };
const waiting = (name: string, reason: string, restartCount = 0) => {
  return { ...image, name, ready: false, restartCount, state: { waiting: { reason } } };
};
const pod: Pod = {
  metadata: { name: 'web-1' },
  spec: {
    initContainers: [{ name: 'done' }, { name: 'migrate' }],
    containers: [{ name: 'web' }],
  },
  status: {
    phase: 'Pending',
    initContainerStatuses: [
      {
        ...image,
        name: 'done',
        ready: true,
        restartCount: 0,
        state: { terminated: { exitCode: 0 } },
      },
      waiting('migrate', 'CrashLoopBackOff', 3),
    ],
    containerStatuses: [waiting('web', 'PodInitializing')],
  },
};

it('shows the init container that a pod waits for', () => {
  expect(presentPod(pod, [])).toMatchObject({
    reason: 'CrashLoopBackOff',
    restarts: 3,
    containers: [{ name: 'migrate' }, { name: 'web' }],
    initContainers: ['done', 'migrate'],
  });
});

it('reads the pending init container by default, and other init containers by name', () => {
  expect(chooseLogs([pod], {})).toMatchObject([{ pod: 'web-1', container: 'migrate' }]);
  expect(chooseLogs([pod], { container: 'done' })).toMatchObject([{ container: 'done' }]);
  expect(chooseLogs([pod], { container: 'other' })).toEqual([]);
});

function createPod(name: string, ready: boolean, restartCount = 0, more: object = {}): Pod {
  return {
    metadata: { name, ...more },
    spec: { containers: [{ name: 'web' }, { name: 'proxy' }] },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
      containerStatuses: [{ ...image, name: 'web', ready, restartCount }],
    },
  };
}

describe('the choice of pods', () => {
  const pods = [
    createPod('leaving', false, 1, { deletionTimestamp: '2026-01-01T00:00:00Z' }),
    { ...createPod('evicted', false), status: { phase: 'Failed', reason: 'Evicted' } },
    createPod('fine', true),
    createPod('between-crashes', true, 2),
    createPod('starting', false),
    createPod('crashed', false, 9),
  ];
  const chosen = (choice: LogChoice) => chooseLogs(pods, choice).map((target) => target.pod);

  it('starts with an unhealthy pod', () => {
    expect(chosen({})).toEqual(['crashed']);
    expect(chosen({ pod: 'fine' })).toEqual(['fine']);
    const last = ['fine', 'leaving', 'evicted'];
    expect(chosen({ allPods: true })).toEqual(['crashed', 'starting', 'between-crashes', ...last]);
    expect(chosen({ allPods: true, previous: true })[1]).toBe('between-crashes');
    expect(chooseLogs([...pods, ...pods], { allPods: true })).toHaveLength(10);
  });

  it('chooses a sidecar if it is the only container that crashed', () => {
    const containerStatuses = [waiting('proxy', 'CrashLoopBackOff', 4)];
    const crashed = { ...createPod('web-1', false), status: { containerStatuses } };
    expect(chooseLogs([crashed], {})).toMatchObject([{ container: 'proxy' }]);
    const initContainerStatuses = [{ ...image, name: 'mesh', ready: true, restartCount: 2 }];
    const restarted = { ...crashed, status: { phase: 'Running', initContainerStatuses } };
    expect(chooseLogs([restarted], { previous: true })).toMatchObject([{ container: 'mesh' }]);
  });
});

it.each([
  [{ state: { terminated: { exitCode: 1 } } }, { previous: false, absence: null }],
  [
    { state: { running: {} }, lastState: { terminated: { exitCode: 1 } } },
    { previous: true, absence: null },
  ],
  [{ state: { running: {} } }, { absence: { code: 'conflict' } }],
  [
    waiting('web', 'ErrImagePull'),
    { absence: { code: 'not-started', detail: expect.stringContaining('(ErrImagePull)') } },
  ],
])('finds the log before the last crash of %j', (status, expected) => {
  const containerStatuses = [{ ...image, name: 'web', ready: false, restartCount: 1, ...status }];
  const crashed = { ...createPod('web-1', false), status: { containerStatuses } };
  expect(chooseLogs([crashed], { previous: true })).toMatchObject([expected]);
});

const noKubelet = new KubeError({
  operation: 'logs',
  status: 500,
  reason: '',
  message: 'no route',
});
const unavailable = (name: string) =>
  `The log of pod ${name} on node n1 is not available: no route`;

function createLogRead(names: readonly string[], kube: Partial<KubeClient>): LogRead {
  const targets = names.map((name) => ({
    pod: name,
    node: 'n1',
    container: 'web',
    previous: false,
    absence: null,
  }));
  return { kube: kube as KubeClient, namespace: 'shop', targets, options: {}, prefixWithPod: true };
}

it('says how many lines of which pod were cut', async () => {
  const podLogs: KubeClient['podLogs'] = async ({ name }) => ({
    text: '',
    cutLines: name.length - 1,
  });
  expect((await readLogs(createLogRead(['a', 'long'], { podLogs }))).notices).toEqual([
    expect.stringMatching(/^Cut 3 older lines of pod long, because/),
  ]);
});

const toPodLog = (text: string) => ({ text, cutLines: 0 });

it('names the pod in each line, and only fails if all pods do', async () => {
  const texts: Record<string, string> = { a: 'one\n\ntwo\r\n', quiet: '', b: 'cut' };
  const kube: Partial<KubeClient> = {
    podLogs: async ({ name }) => toPodLog(texts[name] ?? (await Promise.reject(noKubelet))),
  };
  expect((await readLogs(createLogRead(['a', 'quiet', 'lost', 'b'], kube))).text).toBe(
    `a one\na \na two\nlost windlass: ${unavailable('lost')}\nb cut\n`,
  );
  await expect(readLogs(createLogRead(['lost'], kube))).rejects.toMatchObject({
    code: 'unavailable',
  });
});

describe('with a lost node', () => {
  const onNode = (name: string, nodeName: string, conditions: readonly object[]) =>
    ({
      metadata: { name },
      spec: { nodeName, containers: [{ name: 'web' }] },
      status: { conditions, containerStatuses: [{ name: 'web', state: { running: {} } }] },
    }) as unknown as Pod;
  const unready = { type: 'Ready', status: 'False' };
  const marked = onNode('marked', 'n1', [unready, { type: 'ContainersReady', status: 'True' }]);
  const unmarked = onNode('unmarked', 'n1', [unready]);
  const fine = onNode('fine', 'n2', [{ type: 'Ready', status: 'True' }]);

  /** The pods that were requested from the cluster, the notice, and the log. */
  async function send(pods: readonly Pod[], query = {}) {
    const seen: unknown[] = [];
    const timeout = { operation: 'logs', status: 0, reason: 'DeadlineExceeded', message: 'slow' };
    const podLogs: KubeClient['podLogs'] = async ({ name }) => {
      seen.push(name);
      return name === 'fine' ? toPodLog('text') : Promise.reject(new KubeError(timeout));
    };
    const reply = {
      request: {},
      header: (name: string, value: string) => {
        if (name === 'x-notice') seen.push(value);
        return reply;
      },
      type: () => reply,
      send: (body: string) => void seen.push(body),
    };
    const source = { kube: { podLogs } as KubeClient, namespace: 'shop', pods };
    await sendLogs({} as LogStreams, reply as unknown as FastifyReply, query, {
      ...source,
      isVisible: async () => true,
      audit: async () => undefined,
    });
    return seen;
  }

  it('skips all its pods without trying them', async () => {
    const notice = 'Skipped pod unmarked (and 1 more), because its node n1 is not responding.';
    expect(await send([unmarked, marked, fine])).toEqual(['fine', notice, 'text']);
    await expect(send([marked, fine], { pod: 'marked' })).rejects.toThrow(
      "The log of pod marked can't be read, because its node n1 is not responding.",
    );
  });

  it("tries another node if Kubernetes hasn't marked it", async () => {
    const notice = 'Skipped pod unmarked, because its log could not be read from node n1.';
    expect(await send([unmarked, fine])).toEqual(['unmarked', 'fine', notice, 'text']);
    await expect(send([unmarked])).rejects.toThrow('pod unmarked on node n1 is not available');
  });
});

it("doesn't return the kubelet's error as a log", async () => {
  const error = 'unable to retrieve container logs for containerd://4f1';
  const read = (text: string) =>
    readLogs(createLogRead(['a'], { podLogs: async () => toPodLog(text) }));
  await expect(read(error)).rejects.toMatchObject({ code: 'unavailable' });
  expect((await read(`${error}\n`)).text).toBe(`a ${error}\n`);
  // A container can print this too, and an error response has no audit entry.
  await expect(read(`${error} hunter2`)).rejects.not.toThrow('hunter2');
});

describe('a termination message', () => {
  const finishedAt = '2031-01-02T00:00:00Z';
  const terminated = { exitCode: 3, reason: 'Error', message: 'no\rlicence\n', finishedAt };
  const crashed = (status: object, container: object = {}, spec: object = {}): Pod => ({
    metadata: { name: 'a' },
    spec: { containers: [{ name: 'web', ...container }], ...spec },
    status: { containerStatuses: [{ ...waiting('web', 'CrashLoopBackOff'), ...status }] },
  });
  const exited = crashed({ state: { terminated } });

  /** The same log, read once and followed. @param log null if the kubelet has lost it */
  async function readBothWays(from: Pod, log: string | null, query: LogQuery = {}) {
    const podLogs = async () => toPodLog(log ?? (await Promise.reject(noKubelet)));
    const followPodLogs = async () => Readable.from([(await podLogs()).text]);
    const [target] = chooseLogs([from], query);
    assert(target);
    const read = {
      ...createLogRead([], { podLogs, followPodLogs }),
      targets: [target],
      options: query,
      prefixWithPod: query.allPods === true,
    };
    const followed: string[] = [];
    const follow = async () => {
      for await (const lines of await followLog(read, target, new AbortController().signal))
        followed.push(...lines);
    };
    const failure = await follow().catch((error: unknown) => error);
    expect(failure).toBe(log === null ? noKubelet : undefined);
    return { once: (await readLogs(read)).text, followed };
  }

  it('is not in the list of pods', () => {
    expect(JSON.stringify(presentPod(exited, []))).not.toContain('licence');
  });

  const message = ['no', 'licence'];
  const restarted = crashed({ state: { running: {} }, lastState: { terminated } });
  const fallback = { terminationMessagePolicy: 'FallbackToLogsOnError' };
  const result = { state: { terminated: { ...terminated, exitCode: 0 } } };
  const stamp = '2031-01-02T00:00:00.5Z';
  it.each<[string, Pod, string, LogQuery, string[]]>([
    ['follows the log', exited, 'one', {}, ['one', ...message]],
    ['follows an empty log', crashed({ lastState: { terminated } }), '', {}, message],
    ['follows the previous log', restarted, '', { previous: true }, message],
    ["doesn't follow the next run's log", restarted, 'two\n', {}, ['two']],
    [
      "doesn't repeat the log",
      crashed({ state: { terminated } }, fallback),
      'licence\n',
      {},
      ['licence'],
    ],
    [
      "doesn't follow a job that succeeded",
      crashed(result, {}, { restartPolicy: 'Never' }),
      '',
      {},
      [],
    ],
    ['can be too old', exited, '', { sinceTime: '2031-01-02T00:00:01Z' }, []],
    [
      'has the prefixes of other lines',
      exited,
      `${stamp} one\n`,
      { allPods: true, timestamps: true, tailLines: 1 },
      [`a ${stamp} one`, `a ${stamp} licence`],
    ],
  ])('%s', async (_name, from, log, query, lines) => {
    const text = lines.map((line) => `${line}\n`).join('');
    expect(await readBothWays(from, log, query)).toEqual({ once: text, followed: lines });
  });

  it('is still returned when the log is gone', async () => {
    expect(await readBothWays(exited, null)).toEqual({
      once: expect.stringMatching(/^windlass: .* is not available: no route\nno\nlicence\n$/),
      followed: message,
    });
  });
});

describe('a followed log', () => {
  beforeEach(
    () =>
      void vi.useFakeTimers({
        now: 0,
        toFake: ['Date', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'],
      }),
  );
  afterEach(() => void vi.useRealTimers());

  function setUp(previews = memoryPreview()) {
    const stopping = new AbortController();
    const log = { warn: () => undefined } as unknown as Log;
    const options = { heartbeatMs: 15_000, stopping: stopping.signal, nowMs: Date.now, log };
    const streams = createLogStreams({ ...options, previews });
    const state = { signals: [] as AbortSignal[], piecesRead: 0 };
    const logs: Record<string, (signal: AbortSignal) => AsyncGenerator<string>> = {
      async *short() {
        yield* ['on', 'e\r', '\ntwo\revent: end\n', 'x'.repeat(lineLengthMax + 1)];
      },
      async *broken() {
        yield 'last words\n';
        throw noKubelet;
      },
      async *unwatched() {
        yield 'first\nfailed to create fsnotify watcher: too many open files';
      },
      async *idle(signal) {
        yield 'started\n';
        if (!signal.aborted) await once(signal, 'abort');
      },
      async *endless(signal) {
        for (; !signal.aborted; state.piecesRead += 1) yield `${'x'.repeat(10_000)}\n`;
      },
    };
    const followPodLogs: KubeClient['followPodLogs'] = async ({ name, signal }) => {
      state.signals.push(signal);
      return logs[name]?.(signal) ?? Promise.reject(noKubelet);
    };
    const open = (names: readonly string[], more: Partial<Follow> = {}, who: object = {}) => {
      const caller = { ...testCaller('ada'), ...who };
      const { signal } = new AbortController();
      const read = createLogRead(names, { followPodLogs });
      return streams.open({
        caller,
        namespace: 'shop',
        read,
        isVisible: async () => true,
        signal,
        ...more,
      });
    };
    return { open, stopping, state, followPodLogs };
  }

  const readText = async (stream: PassThrough) => (await stream.toArray()).join('');
  const parseEndReason = (text: string) =>
    /event: end\ndata: \{"reason":"(.+?)".*\n\n$/.exec(text)?.[1];

  it('sends whole lines, and continues if other pods fail', async () => {
    const text = await readText(await setUp().open(['lost', 'broken', 'unwatched', 'short']));
    const lines = text.split('\n').filter((line) => line.startsWith('data: short '));
    const long = 'x'.repeat(lineLengthMax);
    expect(lines.map((line) => line.slice(12))).toEqual(['one', 'two', 'event: end', long, 'x']);
    for (const name of ['lost', 'broken']) {
      const warning = JSON.stringify({ pod: name, message: unavailable(name) });
      expect(text).toContain(`event: warning\ndata: ${warning}\n\n`);
    }
    expect(text).toMatch(/event: warning\ndata: \{"pod":"unwatched".*too many open files/);
    expect(parseEndReason(text)).toBe('finished');
  });

  it.each([
    ['time-limit', followMaxMs, {}, {}],
    ['token-expired', 60_000, {}, { expiresAtMs: 60_000 }],
  ])('ends with %s', async (reason, afterMs, more, who) => {
    const { open, state } = setUp();
    const text = readText(await open(['idle'], more, who));
    vi.advanceTimersByTime(afterMs - 1);
    expect(state.signals[0]?.aborted).toBe(false);
    await vi.advanceTimersByTimeAsync(1);
    expect(parseEndReason(await text)).toBe(reason);
    expect(state.signals[0]?.aborted).toBe(true);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('names the server whose outage has ended it', async () => {
    const isVisible = () => Promise.reject(new WindlassError('unavailable', 'PostgreSQL is down.'));
    const text = readText(await setUp().open(['idle'], { isVisible }));
    await vi.advanceTimersByTimeAsync(accessCheckMs + outageMsMax);
    expect(await text).toMatch(/"unavailable".*for 60 seconds. PostgreSQL is down./);
    expect(vi.getTimerCount()).toBe(0);
  });

  it.each([
    ['short', 'gone', 'pod-stopped'],
    ['short', 'running', 'connection-lost'],
    ['broken', 'running', 'connection-lost'],
  ])('is not finished if it is %s, and its pod is %s', async (name, state, reason) => {
    const { open, followPodLogs } = setUp();
    const containerStatuses = [{ ...waiting('web', ''), state: { running: {} } }];
    const running = { ...createPod(name, true), status: { containerStatuses } };
    const listAll = async () => ({ items: state === 'gone' ? [] : [running] }) as never;
    const targets = chooseLogs([running], {});
    const read = { ...createLogRead([], { followPodLogs, listAll }), targets };
    const text = readText(await open([], { read }));
    await vi.advanceTimersByTimeAsync(0);
    await vi.advanceTimersByTimeAsync(2 * podEndWaitMs);
    expect(parseEndReason(await text)).toBe(reason);
  });

  it('ends when the caller leaves the team', async () => {
    let users = ['ada'];
    const caller = testCaller('ada', () => [{ namespace: 'shop', team: 'shop', users }]);
    const isVisible: Follow['isVisible'] = async ({ teams }) =>
      teams?.own.includes('shop') === true;
    const stream = await setUp().open(['idle'], { caller, isVisible });
    await vi.advanceTimersByTimeAsync(accessCheckMs);
    expect(stream.writable).toBe(true);
    users = [];
    await vi.advanceTimersByTimeAsync(accessCheckMs);
    expect(parseEndReason(await readText(stream))).toBe('access-lost');
  });

  it('ends when its preview is closed', async () => {
    const preview = memoryPreview();
    const stream = await setUp(preview).open(['idle'], { caller: preview.caller });
    await vi.advanceTimersByTimeAsync(accessCheckMs);
    expect(stream.writable).toBe(true);
    preview.close();
    await vi.advanceTimersByTimeAsync(accessCheckMs);
    expect(stream.writable).toBe(false);
    expect(parseEndReason(await readText(stream))).toBe('preview-closed');
  });

  it('has heartbeats, and ends when the process stops', async () => {
    const { open, stopping } = setUp();
    const text = readText(await open(['idle']));
    await vi.advanceTimersByTimeAsync(30_000);
    stopping.abort();
    expect((await text).match(/^: keep-alive$/gm)).toHaveLength(3);
    expect(parseEndReason(await text)).toBe('unavailable');
  });

  it('is only read as fast as the client reads', async () => {
    const { open, state } = setUp();
    const stream = await open(['endless']);
    await vi.advanceTimersByTimeAsync(60_000);
    const before = state.piecesRead;
    expect(before).toBeLessThan(20);
    for await (const _ of stream) if (state.piecesRead > before + 20) break;
  });

  it('takes a slot, and releases it on failure or when the client disconnects', async () => {
    const { open, state } = setUp();
    await expect(open(['lost', 'lost'])).rejects.toMatchObject({ detail: unavailable('lost') });
    await vi.advanceTimersByTimeAsync(0);
    const leaving = new AbortController();
    const first = await open(['idle'], { signal: leaving.signal });
    for (let count = 1; count < logStreamLimits.perUserMax; count += 1) await open(['idle']);
    await expect(open(['idle'])).rejects.toMatchObject({ code: 'rate-limited' });
    await open(['idle'], {}, { userId: 'bob' });
    leaving.abort();
    await once(first, 'close');
    expect(state.signals[2]?.aborted).toBe(true);
    await open(['idle']);
  });
});
