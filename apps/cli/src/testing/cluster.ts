/** Two namespaces of ada's team, and a Deployment and a database of a lost installation. */
import { randomUUID } from 'node:crypto';

/**
 * Returns a kubeconfig. As with the charts, Windlass can list in all namespaces, but needs a
 * RoleBinding for the rest.
 */
export async function setUpCluster(
  kubectl: (...commands: readonly string[]) => Promise<string>,
  {
    shop,
    doomed,
    lostInstallation,
  }: Readonly<Record<'shop' | 'doomed' | 'lostInstallation', string>>,
): Promise<string> {
  const verbs = ['list', 'watch'];
  const operators = [
    'kubedb.com',
    'ops.kubedb.com',
    'catalog.kubedb.com',
    'postgresql.cnpg.io',
    'core.kubestash.com',
    'storage.kubestash.com',
  ];
  const rules = [
    { apiGroups: ['', 'apps'], resources: ['namespaces', 'deployments'], verbs },
    {
      apiGroups: ['', 'networking.k8s.io'],
      resources: ['resourcequotas', 'networkpolicies'],
      verbs,
    },
    { apiGroups: operators, resources: ['*'], verbs },
  ];
  const subjects = [{ kind: 'ServiceAccount', name: 'default', namespace: shop }];
  const rbac = (kind: string, metadata: object, rest: object) => ({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind,
    metadata: { name: shop, ...metadata },
    ...rest,
  });
  const roleRef = (name: string) => ({
    subjects,
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name },
  });
  const team = {
    labels: { 'windlass.dev/team': shop },
    annotations: { 'windlass.dev/users': 'ada', 'windlass.dev/hosts': `${shop}.example.com` },
  };
  const labels = { 'app.kubernetes.io/managed-by': 'windlass', 'app.kubernetes.io/name': 'stray' };
  const storage = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const stray = {
    apiVersion: 'kubedb.com/v1',
    kind: 'Postgres',
    metadata: { name: 'stray', namespace: shop, labels },
    spec: { version: '17.2', replicas: 1, storage },
  };
  const items = [
    rbac('ClusterRole', {}, { rules }),
    rbac('ClusterRoleBinding', {}, roleRef(shop)),
    ...[shop, doomed].flatMap((name) => [
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name, ...team } },
      rbac('RoleBinding', { namespace: name }, roleRef('cluster-admin')),
    ]),
    stray,
  ];
  await kubectl(
    `apply -n '' -f - <<'END'\n${JSON.stringify({ apiVersion: 'v1', kind: 'List', items })}\nEND`,
    'create deployment orphan --image a:1',
    'label deployment orphan app.kubernetes.io/managed-by=windlass',
    `annotate deployment orphan windlass.dev/installation=${lostInstallation} windlass.dev/request=${randomUUID()}`,
  );
  const tokenPath = `/api/v1/namespaces/${shop}/serviceaccounts/default/token`;
  const request = '{"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest"}';
  const { token } = JSON.parse(
    await kubectl(`create --raw ${tokenPath} -f - <<'END'\n${request}\nEND`),
  ).status;
  const config = JSON.parse(await kubectl('config view --flatten -o json'));
  config.users[0].user = { token };
  return JSON.stringify(config);
}
