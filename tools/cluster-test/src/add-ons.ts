/** What a platform team runs next to Windlass: Traefik, metrics-server, Prometheus, Alertmanager. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { apply, createNamespace, kubectl, podTimeout, testLabel } from './cluster.ts';
import { readDocumentedValues } from './install.ts';
import { images, root, settings } from './settings.ts';

const namespace = 'add-ons';
const labels = { [testLabel]: '' };
const port = 8080;
const gatewayApi = 'gateway.networking.k8s.io/v1';
const read = (file: string) => readFileSync(join(root, 'deploy/observability', file), 'utf8');

/** Call this first. Returns the address of the node on whose ports 80 and 443 Traefik listens. */
export async function installTraefik(): Promise<string> {
  await createNamespace(namespace);
  const apiGroup = 'rbac.authorization.k8s.io';
  // The cluster is a throwaway, and the add-ons' own permissions aren't under test.
  await apply(
    {
      apiVersion: `${apiGroup}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: 'windlass-test-add-ons', labels },
      roleRef: { apiGroup, kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'ServiceAccount', namespace, name: 'default' }],
    },
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'IngressClass',
      metadata: { name: 'traefik', labels },
      spec: { controller: 'traefik.io/ingress-controller' },
    },
  );
  if (settings.gatewayCrds) {
    await kubectl('create', '-f', settings.gatewayCrds);
    await kubectl('label', '-f', settings.gatewayCrds, `${testLabel}=`);
  }
  const args = [
    '--global.checknewversion=false',
    '--entrypoints.web.address=:80',
    '--entrypoints.websecure.address=:443',
    '--entrypoints.websecure.http.tls=true',
    '--providers.kubernetesingress.ingressendpoint.ip=$(NODE)',
    ...(settings.gatewayCrds ? ['--providers.kubernetesgateway.statusaddress.ip=$(NODE)'] : []),
    ...readDocumentedValues('additionalArguments').additionalArguments,
  ];
  const env = [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } }];
  await startPod('traefik', { image: images.traefik, args, env }, { hostNetwork: true });
  return readTraefikAddress();
}

export function readTraefikAddress(): Promise<string> {
  return kubectl('-n', namespace, 'get', 'pod/traefik', '-o=jsonpath={.status.hostIP}');
}

export function createGatewayClass(): Promise<void> {
  return apply({
    apiVersion: gatewayApi,
    kind: 'GatewayClass',
    metadata: { name: 'traefik' },
    spec: { controllerName: 'traefik.io/gateway-controller' },
  });
}

/** Creates it in the namespace `windlass`, with this certificate. Returns a reference to it. */
export async function createGateway(secret: string): Promise<object> {
  const tls = { certificateRefs: [{ name: secret }] };
  await createGatewayClass();
  await apply({
    apiVersion: gatewayApi,
    kind: 'Gateway',
    metadata: { namespace: 'windlass', name: 'public' },
    spec: {
      gatewayClassName: 'traefik',
      listeners: [{ name: 'websecure', port: 443, protocol: 'HTTPS', tls }],
    },
  });
  return { name: 'public', sectionName: 'websecure' };
}

/** Does nothing if the cluster has one. */
export async function installMetricsServer(): Promise<void> {
  const name = 'v1beta1.metrics.k8s.io';
  if (await kubectl('get', 'apiservice', name, '--ignore-not-found')) return;
  const args = [
    `--secure-port=${port}`,
    '--cert-dir=/data',
    '--kubelet-insecure-tls',
    '--kubelet-preferred-address-types=InternalIP',
    '--metric-resolution=15s',
  ];
  await startPod('metrics-server', { image: images.metricsServer, args });
  await apply({
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name, labels },
    spec: {
      service: { namespace, name: 'metrics-server', port },
      group: 'metrics.k8s.io',
      version: 'v1beta1',
      insecureSkipTLSVerify: true,
      groupPriorityMinimum: 100,
      versionPriority: 100,
    },
  });
}

export const prometheusUrl = `http://prometheus.${namespace}:${port}`;

/** Starts a Prometheus that only scrapes the kubelets, through the API server. */
export async function installKubeletMetrics(): Promise<void> {
  const account = '/var/run/secrets/kubernetes.io/serviceaccount';
  const scrape = (job: string, path: string) => ({
    job_name: job,
    scheme: 'https',
    tls_config: { ca_file: `${account}/ca.crt` },
    authorization: { credentials_file: `${account}/token` },
    kubernetes_sd_configs: [{ role: 'node' }],
    relabel_configs: [
      { target_label: '__address__', replacement: 'kubernetes.default.svc:443' },
      {
        source_labels: ['__meta_kubernetes_node_name'],
        target_label: '__metrics_path__',
        replacement: `/api/v1/nodes/$1/proxy${path}`,
      },
    ],
  });
  const config = {
    global: { scrape_interval: '15s' },
    scrape_configs: [scrape('kubelet', '/metrics'), scrape('cadvisor', '/metrics/cadvisor')],
  };
  const args = [
    '--config.file=/config/prometheus.yaml',
    `--web.listen-address=:${port}`,
    '--storage.tsdb.path=/data',
  ];
  const files = { 'prometheus.yaml': JSON.stringify(config) };
  await startPod('prometheus', { image: images.prometheus, args }, { files });
}

/** Loads our rules and our example for Alertmanager. Only the waits and the webhooks' host differ. */
export async function installAlerting(token: string): Promise<void> {
  const scrape = {
    job_name: 'windlass-api',
    metrics_path: '/metrics/problems',
    honor_labels: true,
    authorization: { credentials: token },
    static_configs: [{ targets: ['windlass-api.windlass:80'] }],
  };
  const files = {
    'rules.yaml': read('rules.yaml').replaceAll(/(for:|offset) \d+m/g, '$1 10s'),
    'prometheus.yaml': JSON.stringify({
      global: { scrape_interval: '5s', evaluation_interval: '5s' },
      rule_files: ['rules.yaml'],
      scrape_configs: [scrape],
      alerting: { alertmanagers: [{ static_configs: [{ targets: [`alertmanager:${port}`] }] }] },
    }),
    'alertmanager.yaml': read('alertmanager.yaml')
      .replaceAll('https://hooks.example.com', `http://receiver:${port}`)
      .replace(/^route:/m, '$&\n  group_wait: 1s\n  group_interval: 5s'),
  };
  const start = (name: 'prometheus' | 'alertmanager', ...more: readonly string[]) => {
    const args = [`--config.file=/config/${name}.yaml`, `--web.listen-address=:${port}`, ...more];
    return startPod(name, { image: images[name], args }, { files });
  };
  const receiver = `http.createServer(async (request, response) => {
    console.log(await require('node:stream/consumers').text(request));
    response.end();
  }).listen(${port})`;
  await Promise.all([
    start('prometheus', '--storage.tsdb.path=/data'),
    start('alertmanager', '--storage.path=/data', '--cluster.listen-address='),
    startPod('receiver', { image: images.node, command: ['node', '-e', receiver] }),
  ]);
}

type Notification = {
  readonly receiver: string;
  readonly status: 'firing' | 'resolved';
  readonly commonLabels: Readonly<Record<string, string>>;
  readonly commonAnnotations: Readonly<Record<string, string>>;
};

/** What Alertmanager has sent, oldest first. */
export async function listNotifications(): Promise<readonly Notification[]> {
  const log = await kubectl('-n', namespace, 'logs', 'receiver');
  return (log.match(/.+/g) ?? []).map((line) => JSON.parse(line));
}

/** Deletes what is in no namespace. An API without its server would block deleting namespaces. */
export async function removeAddOns(): Promise<void> {
  await kubectl('delete', 'apiservices,crds,ingressclasses,clusterrolebindings', '-l', testLabel);
}

/** The pod has a Service, its files in /config, and an empty /data. */
async function startPod(name: string, container: object, { files = {}, hostNetwork = false } = {}) {
  const common = { apiVersion: 'v1', metadata: { namespace, name, labels: { app: name } } };
  const volumes = [
    { name: 'config', configMap: { name } },
    { name: 'data', emptyDir: {} },
  ];
  const volumeMounts = volumes.map((each) => ({ name: each.name, mountPath: `/${each.name}` }));
  const containers = [
    { name, volumeMounts, resources: { requests: { cpu: '100m' } }, ...container },
  ];
  await apply(
    { ...common, kind: 'ConfigMap', data: files },
    { ...common, kind: 'Service', spec: { selector: { app: name }, ports: [{ port }] } },
    {
      ...common,
      kind: 'Pod',
      spec: { containers, volumes, hostNetwork, terminationGracePeriodSeconds: 1 },
    },
  );
  await kubectl('-n', namespace, 'wait', `pod/${name}`, '--for=condition=Ready', podTimeout);
}
