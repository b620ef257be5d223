import { describe, expect, it } from 'vitest';
import { systemDeps } from './deps.ts';
import { streamEvents } from './events.ts';
import { type ApiEvent, createApiClient, type EventsOptions } from './index.ts';
import { activityFrame, eventStream, problem, startLocalApi } from './testing/local-api.ts';

const ready = (id: string) => `retry: 1\nid: ${id}\nevent: ready\ndata: {}\n\n`;
const gap = 'event: gap\ndata: {"lastEventId":"1"}\n\n';

/** Shortens the delays between connections to a hundredth. */
const fastDeps = {
  ...systemDeps,
  pause: (durationMs: number, signal: AbortSignal) => systemDeps.pause(durationMs / 100, signal),
};

async function follow(baseUrl: string, count: number, options: EventsOptions = {}) {
  const headers = async () => ({ 'x-user-id': 'ada' });
  const source = { baseUrl, deps: fastDeps, deadlineMs: 10_000, headers };
  const seen: ApiEvent[] = [];
  for await (const event of streamEvents(source, options)) {
    seen.push(event);
    if (seen.length === count) break;
  }
  return seen.map((event) => `${event.kind} ${event.id}`);
}

describe('events', () => {
  it('come in order, and continue after a lost connection', async () => {
    await using api = await startLocalApi(
      eventStream([ready('1'), activityFrame('2')], { end: true }),
      eventStream([ready('2'), ': keep-alive\n\n', gap, activityFrame('3')]),
    );
    const options = { deployment: 'web', lastEventId: '1' };
    const seen = await follow(api.baseUrl, 5, options);
    expect(seen).toEqual(['ready 1', 'activity 2', 'ready 2', 'gap 2', 'activity 3']);
    const lastEventIds = api.requests.map(({ headers }) => headers['last-event-id']);
    expect(lastEventIds).toEqual(['1', '2']);
    expect(api.requests[1]).toMatchObject({
      url: '/api/v1/events?deployment=web',
      headers: { 'x-user-id': 'ada', accept: 'text/event-stream' },
    });
  });

  it('reconnect after an idle timeout', async () => {
    await using api = await startLocalApi(
      eventStream([ready('1')]),
      eventStream([ready('1'), activityFrame('2')]),
    );
    const seen = await follow(api.baseUrl, 3, { silenceMs: 500 });
    expect(seen).toEqual(['ready 1', 'ready 1', 'activity 2']);
  });

  it('wait while the API is unavailable, and eventually throw its error', async () => {
    await using api = await startLocalApi(problem(503, 'unavailable'), eventStream([ready('1')]));
    expect(await follow(api.baseUrl, 1)).toEqual(['ready 1']);
    await using gone = await startLocalApi(problem(503, 'unavailable'));
    const given = follow(gone.baseUrl, 1, { giveUpAfterMs: 0 });
    await expect(given).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('throw immediately on a permanent error', async () => {
    await using api = await startLocalApi(problem(401, 'unauthenticated'));
    await expect(follow(api.baseUrl, 1)).rejects.toMatchObject({ code: 'unauthenticated' });
    await using page = await startLocalApi((response) => response.end('<h1>hello</h1>'));
    await expect(follow(page.baseUrl, 1)).rejects.toMatchObject({ code: 'unexpected-answer' });
    expect(api.requests).toHaveLength(1);
  });

  it('end without an error when the signal aborts', async () => {
    await using api = await startLocalApi(eventStream([ready('1')]));
    const caller = new AbortController();
    const seen: string[] = [];
    const { signal } = caller;
    for await (const { kind } of createApiClient(api).events({ signal })) {
      seen.push(kind);
      caller.abort();
    }
    expect(seen).toEqual(['ready']);
  });

  it('end even if fetch ignores the signal, as it does after a garbage collection', async () => {
    await using api = await startLocalApi(eventStream([ready('1')]));
    const ignoresSignal = { signal: new AbortController().signal };
    const fetch = (request: Request) => systemDeps.fetch(new Request(request, ignoresSignal));
    const deps = { ...fastDeps, fetch };
    const source = {
      baseUrl: api.baseUrl,
      deps,
      deadlineMs: 10_000,
      headers: async () => ({}),
    };
    const caller = new AbortController();
    for await (const _event of streamEvents(source, { signal: caller.signal })) caller.abort();
    expect(api.requests).toHaveLength(1);
  });

  it('continue if a token could not be fetched once', async () => {
    await using api = await startLocalApi(eventStream([ready('1')]));
    let calls = 0;
    const headers = async () => {
      calls += 1;
      if (calls === 1) throw new Error('no token');
      return {};
    };
    const source = { baseUrl: api.baseUrl, deps: fastDeps, deadlineMs: 10_000, headers };
    const first = await streamEvents(source).next();
    expect(first.value).toMatchObject({ kind: 'ready' });
  });
});

describe('followed logs', () => {
  async function followed(body: string, status = 200) {
    const urls: string[] = [];
    const headers = {
      'content-type': 'text/event-stream',
      'x-pod': 'a,b',
      'x-container': 'web,proxy',
      'x-pod-count': '12',
    };
    const fetch = async ({ url }: Request) => {
      urls.push(url);
      return new Response(body, { status, headers });
    };
    const api = createApiClient({ baseUrl: 'http://api', fetch });
    const seen: object[] = [];
    for await (const event of api.followLogs({ database: 'orders' }, { allPods: true }))
      seen.push(event);
    return { urls, seen };
  }

  it('have lines, warnings and an end', async () => {
    const { urls, seen } = await followed(
      ': keep-alive\n\ndata:   indented\n\ndata: \n\nevent: new\ndata: x\n\n' +
        'event: warning\ndata: {"pod":"b","message":"W"}\n\n' +
        'event: end\ndata: {"reason":"finished","message":"E"}\n\n',
    );
    expect(urls).toEqual(['http://api/api/v1/databases/orders/logs?follow=true&allPods=true']);
    expect(seen).toEqual([
      { kind: 'ready', pods: ['a', 'b'], containers: ['web', 'proxy'], podCount: 12 },
      { kind: 'line', text: '  indented' },
      { kind: 'line', text: '' },
      { kind: 'warning', pod: 'b', message: 'W' },
      { kind: 'end', reason: 'finished', message: 'E' },
    ]);
  });

  it('throw if they are rejected or disconnected', async () => {
    await expect(followed('{"code":"not-found"}', 404)).rejects.toMatchObject({
      code: 'not-found',
    });
    await expect(followed('data: one\n\n')).rejects.toMatchObject({ name: 'ApiUnreachable' });
  });
});
