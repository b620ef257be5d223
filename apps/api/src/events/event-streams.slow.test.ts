import { eventually, testNats, testPostgres } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openSse, type SseClient, type SseEvent } from '../testing/sse-client.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision, showDeployment } from '../testing/worker-stand-in.ts';

const create = '/api/v1/deployments/requests/create';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({ env: { QUOTA_DEPLOYMENTS_MAX: '0', QUOTA_REPLICAS_MAX: '0' } });
});
afterAll(() => api.stop());

let serial = 0;
const name = (what: string) => `${what}-${(serial += 1)}`;

/** Retries as a client would if a busy server can't start the stream in time. */
const follow = (user: string, query = '', headers: Record<string, string> = {}, of = api) =>
  eventually(async () => {
    const client = await openSse(`${of.url}/api/v1/events${query}`, user, headers);
    expect([503, 504]).not.toContain(client.status);
    return client;
  });

async function created(user: string, identifier = name('web'), of = api) {
  const body = { identifier, image: 'nginx:1.27' };
  const response = await of.call(user, 'POST', create, { body });
  expect(response.status).toBe(202);
  return response.body;
}

/** The events of a stream, without the first frame. */
function listChanges(client: Pick<SseClient, 'events'>): readonly SseEvent[] {
  return client.events.filter(({ event }) => event !== 'ready');
}

function listIdentifiers(client: SseClient): readonly string[] {
  return listChanges(client).map(({ data }) => data.identifier);
}

describe('event streams', () => {
  it("include all changes to the caller's resources, but not those of other users", async () => {
    const user = name('follower');
    const client = await follow(user);
    expect(client.status).toBe(200);
    expect(client.headers['content-type']).toContain('text/event-stream');
    expect(client.headers['cache-control']).toBe('no-store');
    await created('other-user');
    const request = await created(user);
    await finishOldestRevision(api, request.identifier);
    await showDeployment(api, request);
    await eventually(() => expect(listChanges(client)).toHaveLength(3));
    expect(listChanges(client).map(({ event }) => event)).toEqual([
      'request.created',
      'request.succeeded',
      'deployment.changed',
    ]);
    expect(listChanges(client)[0]).toMatchObject({
      id: expect.any(String),
      data: { type: 'request.created', identifier: request.identifier, requestId: request.id },
    });
    expect(client.events[0]?.event).toBe('ready');
    client.close();
  });

  it('can be limited to one request or deployment; admins see all users', async () => {
    const user = name('follower');
    const one = await created(user);
    const two = await created(user);
    const ofRequest = await follow(user, `?request=${one.id}`);
    const ofDeployment = await follow(user, `?deployment=${two.identifier}`);
    const ofAll = await follow('root');
    await finishOldestRevision(api, one.identifier);
    await finishOldestRevision(api, two.identifier);
    // While other transactions are open, a stream may start slightly earlier and include the
    // creation.
    const expectOnly = (client: typeof ofAll, { identifier }: typeof one) =>
      expect(new Set(listIdentifiers(client))).toEqual(new Set([identifier]));
    await eventually(() => expectOnly(ofRequest, one));
    await eventually(() => expectOnly(ofDeployment, two));
    await eventually(() =>
      expect(listIdentifiers(ofAll)).toEqual(
        expect.arrayContaining([one.identifier, two.identifier]),
      ),
    );
    for (const client of [ofRequest, ofDeployment, ofAll]) client.close();
  });

  it('send heartbeats while nothing happens', async () => {
    const client = await follow(name('quiet'));
    await eventually(() => expect(client.comments()).toBeGreaterThanOrEqual(2));
    client.close();
  });

  it('resume after Last-Event-ID, by header and by query', async () => {
    const user = name('resumer');
    const first = await follow(user);
    await created(user);
    await eventually(() => expect(listChanges(first)).toHaveLength(1));
    first.close();
    const seen = listChanges(first)[0]?.id ?? '';
    const missed = await created(user);
    const byHeader = await follow(user, '', { 'last-event-id': seen });
    const byQuery = await follow(user, `?lastEventId=${seen}`);
    for (const client of [byHeader, byQuery]) {
      await eventually(() =>
        expect(listChanges(client).map(({ data }) => data.identifier)).toEqual([missed.identifier]),
      );
      client.close();
    }
  });

  it('resume from the ready event of a stream that received no other events', async () => {
    const user = name('resumer');
    const first = await follow(user);
    await eventually(() => first.events.length === 1);
    first.close();
    const missed = await created(user);
    const again = await follow(user, '', { 'last-event-id': first.events[0]?.id ?? '' });
    await eventually(() =>
      expect(listChanges(again).map(({ data }) => data.identifier)).toEqual([missed.identifier]),
    );
    again.close();
  });

  it('neither lose nor repeat events when resumed during concurrent writes', async () => {
    const user = name('resumer');
    const identifiers: string[] = [];
    const seen: SseEvent[] = [];
    // Writes until the stream was cut often enough, however slow either side is.
    const progress = { cutting: true };
    const writers = Array.from({ length: 6 }, async () => {
      while (progress.cutting) {
        const identifier = name('busy');
        identifiers.push(identifier);
        await created(user, identifier);
      }
    });
    const written = Promise.all(writers);
    let lastId = '0-0';
    const resumed = () => follow(user, '', { 'last-event-id': lastId });
    for (let cuts = 0; cuts < 15; cuts += 1) {
      const client = await resumed();
      await eventually(() => listChanges(client).length > 0);
      client.close();
      seen.push(...listChanges(client));
      lastId = seen.at(-1)?.id ?? lastId;
    }
    progress.cutting = false;
    await written;
    const rest = await resumed();
    await eventually(() => seen.length + listChanges(rest).length >= identifiers.length);
    rest.close();
    seen.push(...listChanges(rest));
    const names = seen.map(({ data }) => data.identifier);
    expect(new Set(names)).toEqual(new Set(identifiers));
    expect(names).toHaveLength(identifiers.length);
    expect(new Set(seen.map(({ id }) => id)).size).toBe(seen.length);
  });

  it('report a gap if the ID is too old or unknown', async () => {
    const user = name('late');
    for (const lastEventId of ['nonsense', '99999999999999-1']) {
      const client = await follow(user, '', { 'last-event-id': lastEventId });
      await eventually(() => expect(client.events.map(({ event }) => event)).toContain('gap'));
      const request = await created(user);
      await eventually(() =>
        expect(listChanges(client).at(-1)?.data.identifier).toBe(request.identifier),
      );
      client.close();
    }
  });

  it('include the changes of other processes', async () => {
    const database = await testPostgres();
    const nats = await testNats();
    const both = { databaseUrl: database.url, nats };
    const [here, there] = [await startTestApi(both), await startTestApi(both)];
    const client = await follow('alice', '', {}, here);
    const request = await created('alice', name('web'), there);
    await eventually(() =>
      expect(listChanges(client).map(({ data }) => data.identifier)).toEqual([request.identifier]),
    );
    client.close();
    await here.stop();
    await there.stop();
    await nats.drop();
    await database.drop();
  });
});

describe('the limits of event streams', () => {
  it('apply per user and in total, and closed streams release their slots', async () => {
    const own = await startTestApi({
      limits: { eventStreamsPerUserMax: 2, eventStreamsMax: 3 },
    });
    const first = await follow('alice', '', {}, own);
    const second = await follow('alice', '', {}, own);
    const tooMany = await follow('alice', '', {}, own);
    expect(tooMany.status).toBe(429);
    expect(tooMany.headers['retry-after']).toBe('5');
    const bob = await follow('bob', '', {}, own);
    expect((await follow('carol', '', {}, own)).status).toBe(429);
    first.close();
    await eventually(async () => {
      const again = await follow('carol', '', {}, own);
      expect(again.status).toBe(200);
    });
    await own.stop();
    // Stopping the server ends open streams.
    await Promise.all([second.ended, bob.ended]);
  });
});
