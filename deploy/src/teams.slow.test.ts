/** The platform chart's `teams`. The suite `teams` of tools/cluster-test runs them on real pods. */
import { required } from '@windlass/base';
import { eventually, locateServers, succeed, testKubernetes } from '@windlass/testkit';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { chartDir, type HelmName, helmNames, render, tryRender } from './testing/charts.ts';
import { createKubectl } from './testing/kubectl.ts';
import type { Manifest } from './testing/manifest.ts';
import { admitsNamespace } from './testing/network-policy.ts';

describe('an entry', () => {
  const teams = {
    shop: {
      team: 'retail',
      readers: { groups: ['CN=Shop,DC=acme'] },
      responders: { accounts: ['ken'] },
      owners: { users: ['ada'] },
      hosts: ['*.shop.example.com'],
      labels: { tier: '1' },
      quota: { 'requests.cpu': 0.5, secrets: 10_000_000, 'services.loadbalancers': 0 },
      allowFrom: ['123', '192.0.2.0/24'],
      reservedSecrets: ['wildcard-*'],
      unreservedSecrets: ['web-windlass-tls'],
    },
    123: { deployers: { accounts: ['ken'] }, allowFrom: ['pr'] },
    pr: { previews: { count: 2 }, hosts: ['*.pr.shop.example.com'], deployers: { users: ['ci'] } },
    true: { quota: false, networkPolicy: false, podSecurity: false },
  };
  const set = [
    'global.locks=true,api.settings.POD_SECURITY=restricted',
    'api.settings.NAMESPACE_ALLOW_LIST=dev-*,api.rbac.namespaces={dev-a,shop}',
  ];
  let objects: readonly Manifest[];
  beforeAll(async () => {
    objects = await render('platform', { set, setJson: [`teams=${JSON.stringify(teams)}`] });
  });

  const listIn = (namespace: string) =>
    objects.filter(({ metadata }) => (metadata.namespace ?? metadata.name) === namespace);
  const find = (kind: string, namespace: string) =>
    required(
      listIn(namespace).find((each) => each.kind === kind),
      `a ${kind} for ${namespace}`,
    );

  it('describes the team in its namespace', () => {
    expect(find('Namespace', 'shop').metadata).toMatchObject({
      labels: {
        'windlass.dev/team': 'retail',
        'pod-security.kubernetes.io/enforce': 'restricted',
        tier: '1',
      },
      annotations: {
        'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
        'windlass.dev/reader-groups': '["CN=Shop,DC=acme"]',
        'windlass.dev/responder-users': '["system:serviceaccount:windlass:ken"]',
        'windlass.dev/deployer-users': '[]',
        'windlass.dev/users': '["ada"]',
        'windlass.dev/hosts': '["*.shop.example.com"]',
        'windlass.dev/reserved-secrets': '["wildcard-*"]',
        'windlass.dev/unreserved-secrets': '["web-windlass-tls"]',
        'windlass.dev/waived-boundaries': '',
        'windlass.dev/roster': 'windlass/windlass-teams',
      },
    });
  });

  it('creates each object once, also with an account in two teams, and `rbac.namespaces`', () => {
    const ids = objects.map(
      ({ kind, metadata }) => `${kind} ${metadata.namespace}/${metadata.name}`,
    );
    expect(ids).toContain('ServiceAccount windlass/ken');
    expect(ids).toEqual([...new Set(ids)]);
  });

  it('replaces single amounts of its own quota', () => {
    expect(find('ResourceQuota', 'shop').spec?.['hard']).toMatchObject({
      'requests.cpu': '0.5',
      'requests.memory': '64Gi',
      secrets: '10000000',
      'services.loadbalancers': '0',
    });
    expect(find('ResourceQuota', '123').spec?.['hard']).toMatchObject({ 'requests.cpu': '32' });
  });

  it('declares the boundaries that it turns off', () => {
    const specs = ['ResourceQuota', 'LimitRange'].map((kind) => find(kind, 'true').spec);
    expect(specs).toEqual([{ hard: {} }, { limits: [] }]);
    expect(find('NetworkPolicy', 'true').spec?.podSelector).toEqual({
      matchLabels: { 'windlass.dev/waived': 'network-policy' },
    });
    const { labels, annotations } = find('Namespace', 'true').metadata;
    expect(labels?.['pod-security.kubernetes.io/enforce']).toBeUndefined();
    expect(annotations?.['windlass.dev/waived-boundaries']).toBe(
      'network-policy,pod-security,quota',
    );
  });

  it('is listed in the roster, and keeps its boundaries when it is pruned', () => {
    const roster = objects.find(
      ({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === 'windlass-teams',
    );
    expect(Object.keys(roster?.data ?? {})).toEqual(['123', 'pr-1', 'pr-2', 'shop', 'true']);
    const kept = listIn('shop').filter(({ metadata }) =>
      metadata.annotations?.['argocd.argoproj.io/sync-options']?.includes('Prune=false'),
    );
    expect(kept.map(({ kind }) => kind).toSorted()).toEqual([
      'LimitRange',
      'Namespace',
      'NetworkPolicy',
      'ResourceQuota',
    ]);
  });

  it('admits its own pods, `allowFrom`, and namespaces in which no user can deploy', () => {
    const { 'windlass.dev/team': _team, ...rest } = find('Namespace', 'true').metadata.labels ?? {};
    const sources = [
      ...['shop', '123', 'true'].map((name) => find('Namespace', name).metadata),
      { name: 'hand-made', labels: { 'windlass.dev/team': 'retail' } },
      { name: 'lost-its-label', labels: rest },
      ...['dev-a', 'cnpg-system', 'windlass'].map((name) => ({ name })),
    ];
    const listAdmitted = (target: string) =>
      sources
        .filter((source) => admitsNamespace(find('NetworkPolicy', target), source))
        .map(({ name }) => name);
    expect(listAdmitted('shop')).toEqual(['shop', '123', 'cnpg-system', 'windlass']);
    expect(listAdmitted('123')).toEqual(['123', 'cnpg-system', 'windlass']);

    const { spec } = find('NetworkPolicy', 'shop');
    expect(spec?.podSelector).toEqual({});
    expect(spec?.ingress?.[0]?.from).toContainEqual({ ipBlock: { cidr: '192.0.2.0/24' } });
  });

  it('with `previews` is a pool of namespaces, each with its own boundaries', () => {
    const pooled = objects.filter(({ metadata }) => metadata.labels?.['windlass.dev/pool']);
    expect(pooled.map(({ metadata }) => metadata.name)).toEqual(['pr-1', 'pr-2']);
    expect(listIn('pr')).toEqual([]);
    expect(listIn('pr-2').map(({ kind }) => kind)).toEqual(listIn('123').map(({ kind }) => kind));

    const { metadata } = find('Namespace', 'pr-2');
    expect(metadata).toMatchObject({
      labels: { 'windlass.dev/team': 'pr', 'windlass.dev/pool': 'pr' },
      annotations: { 'windlass.dev/preview-hours': '72', 'windlass.dev/deployer-users': '["ci"]' },
    });
    const admits = (target: string) => admitsNamespace(find('NetworkPolicy', target), metadata);
    expect(['pr-1', 'shop', '123'].filter(admits)).toEqual(['123']);
  });

  it('changes no other object, so that no pod restarts', async () => {
    const listOthers = (all: readonly Manifest[]) =>
      all.filter(({ metadata }) => metadata.labels?.['app.kubernetes.io/name'] !== 'windlass-team');
    expect(listOthers(objects)).toEqual(listOthers(await render('platform', { set })));
  });
});

it('names each malformed field', async () => {
  const shop = {
    owner: {},
    readers: { group: [], users: [123] },
    hosts: ['https://shop.example.com'],
    quota: { memroy: '1Gi', 'requests.storage': '1TB' },
    allowFrom: ['10.0.0.1'],
    previews: { count: 101, hours: 721 },
  };
  const setJson = [`teams=${JSON.stringify({ shop, 'My.Shop': {} })}`];
  const { stderr } = await tryRender('platform', { setJson });
  const names = ["'owner'", "'group'", 'memroy', 'My.Shop'];
  const paths = ['readers/users/0', 'hosts/0', 'quota/requests.storage', 'allowFrom/0'];
  const limits = ['previews/count', 'previews/hours'];
  for (const text of [...names, ...paths, ...limits]) expect(stderr).toContain(text);
});

it.each([
  ['teams.kube-system.team=a', 'teams.kube-system: this namespace is reserved'],
  ['teams.windlass.team=a', 'teams.windlass: this namespace is reserved'],
  ['api.settings.NAMESPACE_ALLOW_LIST={dev,shop}', 'teams.shop: all users share'],
  ['api.settings.NAMESPACE_ALLOW_LIST=dev-*', "can't keep out the shared namespaces dev-*"],
  ['watcher.settings.WATCH_NAMESPACE=blog', "the watcher wouldn't see"],
  ['teams.shop.readers.accounts={windlass-admin}', 'the account windlass-admin is reserved'],
  [String.raw`teams.shop.labels.windlass\.dev/team=b`, 'remove windlass.dev/team'],
])('rejects a team with %s', async (value, message) => {
  const { stderr } = await tryRender('platform', { set: ['teams.shop.team=a', value] });
  expect(stderr).toContain(message);
});

it.each([
  ['teams.pr-2.team=a', 'teams.pr-2: this namespace belongs to the pool teams.pr'],
  [`teams.${'a'.repeat(60)}.previews.count=1`, 'at most 59 characters'],
  ['teams.blog.previews.count=1', 'teams.blog.hosts: a pool needs exactly one wildcard'],
  ['teams.shop.hosts={www.example.net}', 'overlaps with www.example.net of teams.shop'],
  ['api.settings.NAMESPACE_ALLOW_LIST=pr-2', 'teams.pr: all users share the namespace pr-2'],
  ['worker.rbac.databases=false', 'teams.pr.previews needs worker.rbac.databases'],
  [String.raw`teams.pr-3.labels.windlass\.dev/pool=pr`, 'remove windlass.dev/pool'],
])('rejects a pool with %s', async (value, message) => {
  const set = ['teams.pr.previews.count=2,teams.pr.hosts={*.example.net}', value];
  expect((await tryRender('platform', { set })).stderr).toContain(message);
});

it('shrinks a pool with one command, and never grows it into another namespace', {
  timeout: 400_000,
}, async () => {
  const { team: pool, kubectl, runHelm, upgrade, followAdvice } = await prepareRelease('helm');
  const names = [1, 2, 3, 4].map((number) => `${pool}-${number}`);
  onTestFinished(async () => {
    await runHelm('uninstall', 'windlass');
    await kubectl(['delete', 'namespace', ...names, '--ignore-not-found', '--wait=false']);
  });
  const resize = (count: number) => {
    const entry = { previews: { count }, hosts: ['*.example.net'], owners: { users: ['ada'] } };
    return upgrade(`--set-json=teams.${pool}=${JSON.stringify(entry)}`);
  };
  const listPool = () =>
    kubectl(['get', 'namespaces', `-l=windlass.dev/pool=${pool}`, '-o=jsonpath={..metadata.name}']);

  expect(await resize(3)).toContain(`${pool}-* (3 for previews)`);
  await followAdvice(resize(1), 'a pool has shrunk');
  await resize(1);
  expect(await listPool()).toBe(`${pool}-1`);
  const { metadata } = JSON.parse(await kubectl(['get', 'namespace', `${pool}-3`, '-o=json']));
  expect(metadata.deletionTimestamp).toBeUndefined();
  expect(metadata.annotations['windlass.dev/hosts']).toBeUndefined();

  await resize(2);
  expect(await listPool()).toBe(`${pool}-1 ${pool}-2`);
  await kubectl(['create', 'namespace', `${pool}-4`]);
  await expect(resize(4)).rejects.toThrow(`${pool}-4 already exists outside the pool`);
});

it.for(helmNames)('%s never deletes a namespace', { timeout: 400_000 }, async (helm) => {
  const { team, kubectl, runHelm, upgrade, followAdvice } = await prepareRelease(helm);
  const readNamespace = async (): Promise<Manifest['metadata']> =>
    JSON.parse(await kubectl(['get', 'namespace', team, '--output=json'])).metadata;
  const { uid } = await readNamespace();
  const expectKept = async (owners: string | undefined) => {
    const metadata = await readNamespace();
    expect(metadata.uid).toBe(uid);
    expect(metadata.deletionTimestamp).toBeUndefined();
    expect(metadata.annotations?.['windlass.dev/users']).toBe(owners);
  };
  const listBoundaries = () =>
    kubectl(['get', 'quota,limits,networkpolicies,rolebindings', '-n', team, '--output=name']);
  const entry = `--set=teams.${team}.owners.users={ada}`;
  const atomic = helm === 'helm3' ? ['--atomic'] : ['--rollback-on-failure', '--force-conflicts'];

  await upgrade();
  await kubectl(['annotate', 'namespace', team, 'windlass.dev/groups=former']);
  await followAdvice(upgrade(entry, '--take-ownership', ...atomic), 'already exists');
  // Only the API server rejects this range, after Helm has adopted the namespace.
  const invalid = `--set=teams.${team}.allowFrom={999.0.0.0/8}`;
  await expect(upgrade(entry, invalid, ...atomic)).rejects.toThrow('has been rolled back');
  await expectKept('["ada"]');
  expect((await readNamespace()).annotations?.['windlass.dev/groups']).toBe('[]');

  await upgrade(entry);
  // The default request must not exceed a container's own, smaller limit.
  const containers = [{ name: 'a', image: 'a', resources: { limits: { memory: '16Mi' } } }];
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec: { containers } };
  const create = ['create', '-n', team, '--dry-run=server', '-f', '-', '-o=jsonpath={..requests}'];
  const requests = await eventually(() => kubectl(create, { items: [pod] }));
  expect(JSON.parse(requests)).toEqual({ cpu: '50m', memory: '16Mi' });

  await upgrade(entry, `--set=teams.${team}.quota=false,teams.${team}.networkPolicy=false`);
  const readLimits = [
    'get',
    'quota,limits',
    '-n',
    team,
    '-o=jsonpath={..spec.hard}{..defaultRequest}',
  ];
  expect(await kubectl(readLimits)).toBe('');

  await kubectl(['annotate', 'namespace', team, 'helm.sh/resource-policy-']);
  await followAdvice(upgrade(), 'has lost the annotation');
  await followAdvice(upgrade(), 'still has members');
  await upgrade();
  await expectKept(undefined);
  expect((await listBoundaries()).match(/^\w+/gm)).toEqual([
    'resourcequota',
    'limitrange',
    'networkpolicy',
  ]);

  await upgrade(entry);
  await runHelm('rollback', 'windlass');
  await expectKept('["ada"]');

  await upgrade(entry);
  await runHelm('uninstall', 'windlass');
  await expectKept('["ada"]');
});

/** A namespace for a release without pods, and an existing one for its team. */
async function prepareRelease(helm: HelmName) {
  const [own, team] = await Promise.all([testKubernetes(), testKubernetes()]);
  onTestFinished(own.drop);
  onTestFinished(team.drop);
  const kubectl = createKubectl(own.kubeconfigPath);
  const cluster = [`--kubeconfig=${own.kubeconfigPath}`, `--namespace=${own.namespace}`];
  const runHelm = (...args: readonly string[]) =>
    succeed(locateServers().path(helm), [...cluster, ...args]);
  const values = [
    '--set=global.localImages=true,global.databaseSecret=a,global.natsUrl=nats://a',
    '--set=api.replicas=0,worker.replicas=0,watcher.replicas=0,reconciler.replicas=0',
    // Otherwise, Helm 3's rollback would fail at the old Job, before it deletes anything.
    '--set=migrations.job.hook=true',
    '--no-hooks',
  ];
  const upgrade = (...args: readonly string[]) =>
    runHelm('upgrade', '--install', 'windlass', chartDir('platform'), ...values, ...args);

  /** Expects that Helm stops with this problem, and runs the commands in its message. */
  async function followAdvice(attempt: Promise<string>, problem: string): Promise<void> {
    await expect(attempt).rejects.toThrow(problem);
    const message = await attempt.catch(String);
    for (const [command] of message.matchAll(/(?<= kubectl )[^&\n]+/g)) {
      await kubectl(command.trim().split(' '));
    }
  }

  return { team: team.namespace, kubectl, runHelm, upgrade, followAdvice };
}
