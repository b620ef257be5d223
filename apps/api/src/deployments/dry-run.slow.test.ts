/** Dry runs, against a real API server. */
import { deployments, KubeError } from '@windlass/kube';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { createDeploymentCalls } from '../testing/deployment-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision, showDeployment } from '../testing/worker-stand-in.ts';

const create = '/api/v1/deployments/requests/create';
const requests = '/api/v1/deployments/requests';
const deploymentsPath = '/api/v1/deployments';
let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({ kubernetes: true, kubedb: true, env: { NAMESPACE_ALLOW_LIST: '*' } });
});
afterAll(() => api.stop());

const { runningInCluster } = createDeploymentCalls(() => api);

const getDiffPaths = (response: {
  readonly body: { readonly diff: readonly { readonly path: string }[] };
}) => response.body.diff.map(({ path }) => path);

describe('?dryRun=server', () => {
  it('of a creation: shows the manifest and the new object, but queues nothing', async () => {
    const response = await api.call('alice', 'POST', `${create}?dryRun=server`, {
      body: { identifier: 'tried', image: 'nginx:1.27', service: { ports: [{ port: 80 }] } },
    });
    expect(response.status).toBe(200);
    expect(response.body).toMatchObject({ valid: true, problems: [] });
    expect(response.body.manifest).toMatchObject({
      kind: 'Deployment',
      metadata: { name: 'tried', namespace: api.namespace },
    });
    expect(response.body.service.kind).toBe('Service');
    expect(response.body.diff.map((each: { object: string }) => each.object)).toEqual([
      'Deployment',
      'Service',
    ]);
    expect(response.body.diff[0]).toMatchObject({ path: '', before: null });
    expect((await api.call('alice', 'GET', `${requests}?identifier=tried`)).body.items).toEqual([]);
    await expect(
      api.kube().get(deployments, { namespace: api.namespace, name: 'tried' }),
    ).rejects.toMatchObject({ status: 404 });
  });

  it('of a change: shows the differences to the live object, including removed fields', async () => {
    const request = await runningInCluster('changing', {
      replicas: 1,
      env: [
        { name: 'KEPT', value: '1' },
        { name: 'REMOVED', value: '2' },
      ],
      minReadySeconds: 5,
    });
    const response = await api.call('alice', 'PATCH', `${requests}/${request.id}?dryRun=server`, {
      body: {
        image: 'nginx:1.28',
        replicas: 3,
        env: [{ name: 'KEPT', value: '1' }],
        minReadySeconds: null,
      },
    });
    expect(response.body).toMatchObject({ valid: true, problems: [] });
    expect(getDiffPaths(response)).toEqual([
      'spec.minReadySeconds',
      'spec.replicas',
      'spec.template.spec.containers[name=changing].env[name=REMOVED]',
      'spec.template.spec.containers[name=changing].image',
    ]);
    expect(response.body.diff[1]).toMatchObject({ object: 'Deployment', before: 1, after: 3 });
    const scaled = await api.call(
      'alice',
      'POST',
      `${deploymentsPath}/changing/scale?dryRun=server`,
      {
        body: { replicas: 2 },
      },
    );
    expect(getDiffPaths(scaled)).toEqual(['spec.replicas']);
    const same = await api.call(
      'alice',
      'POST',
      `${deploymentsPath}/changing/resume?dryRun=server`,
    );
    expect(getDiffPaths(same)).toEqual([]);
    const removed = await api.call('alice', 'DELETE', `${requests}/${request.id}?dryRun=server`);
    expect(removed.body).toMatchObject({ valid: true, manifest: null, diff: [{ after: null }] });
    const read = await api.call('alice', 'GET', `${requests}/${request.id}`);
    expect(read.body.revision).toBe(1);
    const live = await api.kube().get(deployments, { namespace: api.namespace, name: 'changing' });
    expect(live.spec?.replicas).toBe(1);
  });

  it('of a change: can switch the probe and strategy type, even right after creation', async () => {
    const request = await runningInCluster('kinds', {
      livenessProbe: { httpGet: { path: '/', port: 80 } },
    });
    const response = await api.call('alice', 'PATCH', `${requests}/${request.id}?dryRun=server`, {
      body: {
        livenessProbe: { httpGet: null, tcpSocket: { port: 80 } },
        strategy: { type: 'Recreate' },
      },
    });
    expect(response.body).toMatchObject({ valid: true, problems: [] });
    const container = 'spec.template.spec.containers[name=kinds]';
    expect(getDiffPaths(response)).toEqual(
      expect.arrayContaining([
        'spec.strategy.type',
        `${container}.livenessProbe.httpGet`,
        `${container}.livenessProbe.tcpSocket`,
      ]),
    );
  });

  it('of a rollback: shows the differences to the earlier revision', async () => {
    const request = await runningInCluster('rolling');
    await api.call('alice', 'PATCH', `${requests}/${request.id}`, {
      body: { image: 'nginx:1.28' },
    });
    await finishOldestRevision(api, 'rolling');
    const response = await api.call(
      'alice',
      'POST',
      `${deploymentsPath}/rolling/rollback?dryRun=server`,
    );
    expect(response.body.manifest.spec.template.spec.containers[0].image).toBe('nginx:1.27');
    expect(response.body.rollbackTarget).toEqual({ revision: 1, warning: null });
    const findWarning = async (revision: number) => {
      const path = `${deploymentsPath}/rolling/rollback?dryRun=server`;
      return (await api.call('alice', 'POST', path, { body: { revision } })).body.rollbackTarget
        .warning;
    };
    expect(await findWarning(1)).toBeNull();
    expect(await findWarning(2)).toBe('Revision 2 never became healthy.');
    await showDeployment(api, request);
    await showDeployment(api, request, {
      health: 'Degraded',
      healthReason: 'CrashLoopBackOff',
      readyReplicas: 0,
    });
    expect(await findWarning(2)).toBe('Revision 2 crashed soon after its rollout.');
    const history = await api.call('alice', 'GET', `${deploymentsPath}/rolling/history`);
    expect(history.body.items).toMatchObject([{ crashed: true }, { crashed: false }]);
    const missing = await api.call(
      'alice',
      'POST',
      `${deploymentsPath}/rolling/rollback?dryRun=server`,
      {
        body: { revision: 77 },
      },
    );
    expect(missing.status).toBe(404);
  });

  it("shows nothing of another user's objects", async () => {
    const secret = { env: [{ name: 'PASSWORD', value: 'only-for-alice' }] };
    const ports = [{ port: 80 }];
    const former = await api.call('mallory', 'POST', create, {
      body: { identifier: 'private', image: 'nginx:1' },
    });
    await finishOldestRevision(api, 'private');
    await api.call('mallory', 'DELETE', `${requests}/${former.body.id}`);
    await finishOldestRevision(api, 'private');
    await runningInCluster('private', { ...secret, service: { ports } });
    const creation = await api.call('mallory', 'POST', `${create}?dryRun=server`, {
      body: {
        identifier: 'private',
        image: 'nginx:1',
        env: [{ name: 'PASSWORD', value: 'guessed' }],
      },
    });
    expect(creation.body).toMatchObject({ valid: false, diff: [] });
    const deletion = await api.call(
      'mallory',
      'DELETE',
      `${requests}/${former.body.id}?dryRun=server`,
    );
    expect(deletion.body).toMatchObject({ diff: [] });
  });

  it("rejects the Secrets of another user's database, as the real request does", async () => {
    const database = { name: 'orders', engine: 'postgres' };
    const { body } = await api.call('alice', 'POST', '/api/v1/databases', { body: database });
    const secret = `${body.database.resourceName}-auth`;
    const reading = {
      env: [{ name: 'PASSWORD', secretKeyRef: { name: secret, key: 'password' } }],
      volumes: [{ name: 'auth', mountPath: '/auth', secret: { secretName: secret } }],
    };
    const creation = { identifier: 'curious', image: 'nginx:1.27' };
    const own = await api.call('mallory', 'POST', create, { body: creation });
    const fields = ['env[0].secretKeyRef.name', 'volumes[0].secret.secretName'];
    const errors = fields.map((field) => ({ field }));
    for (const [method, path, change] of [
      ['POST', create, { ...creation, identifier: 'thief', ...reading }],
      ['PATCH', `${requests}/${own.body.id}`, reading],
    ] as const) {
      const rejected = await api.call('mallory', method, path, { body: change });
      expect(rejected).toMatchObject({ status: 422, body: { code: 'policy-violation', errors } });
      const dryRunResponse = await api.call('mallory', method, `${path}?dryRun=server`, {
        body: change,
      });
      expect(dryRunResponse).toMatchObject({
        status: 200,
        body: { valid: false, problems: errors },
      });
    }
    const owners = { ...creation, identifier: 'shop', ...reading };
    expect((await api.call('alice', 'POST', create, { body: owners })).status).toBe(202);
  });

  it('shows all problems: policy, identifier, quota, foreign objects, and errors of the cluster', async () => {
    const dryRun = (body: object, user = 'alice') =>
      api.call(user, 'POST', `${create}?dryRun=server`, { body });
    const getProblemCodes = async (body: object, user?: string) =>
      (await dryRun(body, user)).body.problems.map(({ code }: { code: string }) => code);
    const base = { identifier: 'refused', image: 'nginx:1.27' };
    expect(await getProblemCodes({ ...base, securityContext: { privileged: true } })).toEqual([
      'policy-violation',
    ]);
    await runningInCluster('taken');
    expect(await getProblemCodes({ ...base, identifier: 'taken' }, 'bob')).toContain(
      'identifier-taken',
    );
    await api.kube().create(
      deployments,
      {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name: 'foreign', namespace: api.namespace },
        spec: {
          selector: { matchLabels: { app: 'foreign' } },
          template: {
            metadata: { labels: { app: 'foreign' } },
            spec: { containers: [{ name: 'a', image: 'a' }] },
          },
        },
      },
      { fieldManager: 'somebody' },
    );
    expect(await getProblemCodes({ ...base, identifier: 'foreign' })).toEqual(['foreign-object']);
    const elsewhere = await dryRun({ ...base, namespace: 'no-such-namespace' });
    expect(elsewhere.body.valid).toBe(false);
    expect(elsewhere.body.problems[0]).toMatchObject({ code: 'refused-by-kubernetes' });
  });
});

it('accepts a file if the cluster only denies the API its dry runs', async () => {
  const message = 'web is forbidden: User "api" cannot create resource "deployments"';
  const denial = new KubeError({ operation: 'test', status: 403, reason: 'Forbidden', message });
  using denied = vi.spyOn(api.kube(), 'create').mockRejectedValue(denial);
  const body = { documents: [{ kind: 'deployment', name: 'denied', body: { image: 'a:1' } }] };
  expect((await api.call('alice', 'POST', '/api/v1/files', { body })).status).toBe(202);
  expect(denied).toHaveBeenCalled();
});
