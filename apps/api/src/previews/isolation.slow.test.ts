/** What keeps previews apart while they run. previews.slow.test.ts covers single requests. */
import { required } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type LentPreview, lendNamespace } from '../testing/previews.ts';
import { openSse } from '../testing/sse-client.ts';
import type { TestTeam } from '../testing/teams.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision } from '../testing/worker-stand-in.ts';

const image = 'nginx:1.27';
const teams: TestTeam[] = [];
let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({ nats: null, kubernetes: true, kubedb: true });
});
afterAll(() => api.stop());

/** @param namespace the name of the pool, a hyphen and a number */
async function open(namespace: string, name: string, users = ['ada']): Promise<LentPreview> {
  const pool = { name: namespace.replace(/-\d+$/, ''), hours: 72 };
  teams.push({ namespace, team: 'shop', users, pool, hosts: [`*.${pool.name}.test`] });
  await api.setTeams(teams);
  return lendNamespace(api, namespace, name);
}

/** @param request such as `GET deployments/web` */
function send({ headers }: Partial<LentPreview>, request: string, body?: object, user = 'ada') {
  const [method = '', path = ''] = request.split(' ');
  return api.call(user, method, `/api/v1/${path}`, { body, headers: headers ?? {} });
}

function close({ id }: LentPreview): Promise<boolean> {
  return api.previews.closePreview(required(id, 'an ID'));
}

async function replace(preview: LentPreview): Promise<LentPreview> {
  await close(preview);
  await api.previews.releasePreview({ ...preview, state: 'closing' }, []);
  return lendNamespace(api, preview.namespace, 'successor');
}

it("audits an admin's change in a preview as an admin's", async () => {
  await send(await open('audited-1', 'one'), 'PUT deployments/web.audited-1', { image }, 'root');
  const { body } = await send({}, 'GET audit?namespace=audited-1', undefined, 'root');
  expect(body.items[0]).toMatchObject({ userId: 'root', role: 'admin' });
});

describe('an event stream', () => {
  async function follow({ headers }: LentPreview, query = '') {
    const client = await openSse(`${api.url}/api/v1/events${query}`, 'ada', headers);
    onTestFinished(client.close);
    const listNames = () => client.events.flatMap(({ data }) => data.identifier ?? []);
    return { ...client, listNames };
  }

  it('ends when its preview is closed, and gets no event of the successor', async () => {
    const first = await open('ends-1', 'first');
    const stream = await follow(first);
    await send(first, 'PUT deployments/old.ends-1', { image });
    await eventually(() => stream.listNames().length > 0);
    await send(await replace(first), 'PUT deployments/new.ends-1', { image });
    await stream.ended;
    expect(stream.listNames()).toEqual(['old.ends-1']);
    expect((await follow(first, `?lastEventId=${stream.events[0]?.id}`)).status).toBe(410);
  });

  it("doesn't replay the events of its preview's predecessor", async () => {
    const first = await open('replay-1', 'first');
    const { events } = await follow(first);
    await eventually(() => events.length > 0);
    await send(first, 'PUT deployments/old.replay-1', { image });
    const successor = await replace(first);
    await send(successor, 'PUT deployments/new.replay-1', { image });
    const resumed = await follow(successor, `?lastEventId=${events[0]?.id}`);
    await eventually(() => resumed.listNames().includes('new.replay-1'));
    expect(resumed.listNames()).toEqual(['new.replay-1']);
  });
});

describe('a wait', () => {
  it.each([
    ['deployments', 'wait=applied', { image }],
    ['databases', 'wait=ended', { engine: 'postgres' }],
  ])('for %s ends with 410 when its preview is closed', async (kind, wait, body) => {
    const preview = await open(`${kind}-1`, 'one');
    const path = `${kind}/web.${kind}-1`;
    const waiting = send(preview, `PUT ${path}?${wait}&timeoutSeconds=10`, body);
    const list = kind === 'databases' ? kind : 'deployments/requests';
    await eventually(async () => (await send(preview, `GET ${list}`)).body.items.length > 0);
    await close(preview);
    expect((await waiting).body.code).toBe('preview-closed');

    // Rejections are audited in order, so the one of the wait would come before this one.
    await send(preview, `DELETE ${path}`);
    await eventually(async () => {
      const { items } = (await send({}, `GET audit?target=web.${kind}-1`)).body;
      expect(items).toMatchObject([
        { action: expect.stringMatching(/delete$/) },
        { outcome: 'accepted' },
      ]);
    });
  });

  it('continues for a deletion without the ID, which frees a closing namespace', async () => {
    const preview = await open('freed-1', 'one');
    await send(preview, 'PUT deployments/web.freed-1', { image });
    await finishOldestRevision(api, 'web.freed-1');
    await close(preview);
    const waiting = send({}, 'DELETE deployments/web.freed-1?wait=applied');
    await eventually(() => finishOldestRevision(api, 'web.freed-1'));
    expect((await waiting).body.waited.outcome).toBe('applied');
  });
});

describe('the hosts of a preview', () => {
  const exposed = (host: string, aliases?: string[]) => ({
    image,
    service: { ports: [{ port: 80 }] },
    ingress: { host, aliases },
  });

  it('are its own, and those that end in a hyphen and its own', async () => {
    const preview = await open('own-1', 'pr-1');
    const put = 'PUT deployments/web.own-1';
    const allowed = exposed('pr-1.own.test', ['api-pr-1.own.test']);
    const rule = `must be \${HOST} or *-\${HOST}`;
    for (const sent of [preview, {}]) {
      for (const host of ['pr-9.own.test', 'xpr-1.own.test', 'a.b-pr-1.own.test', 'shop.test']) {
        expect((await send(sent, put, exposed(host))).body.errors).toEqual([
          { field: 'ingress.host', message: expect.stringContaining(rule) },
        ]);
      }
    }
    const { id } = (await send(preview, put, allowed)).body;
    await finishOldestRevision(api, 'web.own-1');

    const foreign = exposed('pr-1.own.test', ['pr-9.own.test']);
    const creation = { ...foreign, identifier: 'other.own-1' };
    for (const [request, body] of [
      [put, foreign],
      [`${put}?dryRun=server`, foreign],
      [`PATCH deployments/requests/${id}`, foreign],
      ['POST deployments/requests/create', creation],
      ['POST deployments/requests/create?dryRun=server', creation],
    ] as const) {
      const { errors, problems } = (await send({}, request, body)).body;
      expect(errors ?? problems).toMatchObject([
        { field: 'ingress.aliases[0]', message: expect.stringContaining(rule) },
      ]);
    }
  });

  it('are checked by rollbacks and replays', async () => {
    const pool = { name: 'again', hours: 72 };
    const hosts = ['*.again.test'];
    teams.push({ namespace: 'again-1', team: 'shop', users: ['ada'], pool, hosts });
    await api.setTeams(teams);
    // These revisions are from before the lending, so nothing has checked their hosts.
    for (const host of ['pr-9.again.test', 'pr-1.again.test']) {
      await send({}, 'PUT deployments/web.again-1', exposed(host));
      await finishOldestRevision(api, 'web.again-1');
    }
    await send({}, 'PUT deployments/failed.again-1', exposed('pr-8.again.test'));
    await finishOldestRevision(api, 'failed.again-1', { kind: 'failure', deadLetter: true });
    const preview = await lendNamespace(api, 'again-1', 'pr-1');

    const rollback = await send(preview, 'POST deployments/web.again-1/rollback', { revision: 1 });
    expect(rollback.body.errors).toMatchObject([{ field: 'ingress.host' }]);
    const replay = await send({}, 'POST dead-letters/replay', {});
    expect(replay.body).toMatchObject({ replayed: 0, rejected: 1 });
  });

  it('can be taken by another preview, which is named to those who can see it', async () => {
    const holder = await open('taken-1', 'pr-9');
    await send(holder, 'PUT deployments/api.taken-1', exposed('api-pr-9.taken.test'));
    const late = await open('taken-2', 'api-pr-9', ['ada', 'eve']);
    const explain = async (user: string) => {
      const body = exposed('api-pr-9.taken.test');
      return (await send(late, 'PUT deployments/web.taken-2', body, user)).body.errors[0].message;
    };
    for (const user of ['ada', 'root'])
      expect(await explain(user)).toContain('the deployment api of the preview pr-9 in taken-1');
    expect(await explain('eve')).toContain('belongs to another namespace');
  });
});
