/** The command lines of the control plane's programs, with the reasons for unusual flags. */
import { join } from 'node:path';
import type { KubernetesComponent } from '../types.ts';
import type { Credentials } from './credentials.ts';

export type ControlPlane = {
  readonly dataDir: string;
  readonly durable: boolean;
  readonly limitsRequests: boolean;
  /** Of the API server. All other listeners are on loopback. */
  readonly bindAddress: string;
  readonly ports: {
    readonly api: number;
    readonly etcdClient: number;
    readonly etcdPeer: number;
    readonly kubelet: number;
  };
  readonly credentials: Credentials;
  readonly kwokConfigFile: string;
};

/** High client-side rate limits, so that they don't throttle bursts in tests. */
const clientRequestsPerSecond = 300;
const clientRequestsBurst = 600;

/** The controllers that the platform's objects and charts need. */
const controllers = [
  'cronjob-controller',
  'daemonset-controller',
  'deployment-controller',
  'disruption-controller',
  'endpointslice-controller',
  'garbage-collector-controller',
  'horizontal-pod-autoscaler-controller',
  'job-controller',
  'namespace-controller',
  'node-lifecycle-controller',
  'persistentvolumeclaim-protection-controller',
  'pod-garbage-collector-controller',
  'replicaset-controller',
  'resourcequota-controller',
  'root-ca-certificate-publisher-controller',
  'serviceaccount-controller',
  'serviceaccount-token-controller',
  'statefulset-controller',
  'taint-eviction-controller',
  'ttl-after-finished-controller',
];

export function buildComponentArguments(name: KubernetesComponent, plane: ControlPlane): string[] {
  switch (name) {
    case 'etcd':
      return etcd(plane);
    case 'kube-apiserver':
      return apiServer(plane);
    case 'kube-controller-manager':
      return controllerManager(plane);
    case 'kube-scheduler':
      return scheduler(plane);
    case 'kwok':
      return kwok(plane);
    default:
      return name satisfies never;
  }
}

function etcd({ dataDir, durable, ports }: ControlPlane): string[] {
  const clientUrl = `http://127.0.0.1:${ports.etcdClient}`;
  const peerUrl = `http://127.0.0.1:${ports.etcdPeer}`;
  return [
    '--name=windlass',
    `--data-dir=${join(dataDir, 'etcd')}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=windlass=${peerUrl}`,
    // Any web page could otherwise change the cluster with a plain POST.
    '--enable-grpc-gateway=false',
    '--log-level=warn',
    ...(durable ? [] : ['--unsafe-no-fsync']),
  ];
}

function apiServer({ bindAddress, ports, credentials: { file } }: ControlPlane): string[] {
  return [
    `--etcd-servers=http://127.0.0.1:${ports.etcdClient}`,
    `--bind-address=${bindAddress}`,
    `--secure-port=${ports.api}`,
    // Nothing uses the service `kubernetes` to reach the API server, and its endpoint must not be a
    // loopback address. So there is no endpoint, and the advertised address is one reserved for
    // documentation.
    '--endpoint-reconciler-type=none',
    '--advertise-address=192.0.2.1',
    '--authorization-mode=RBAC',
    '--anonymous-auth=false',
    `--client-ca-file=${file('ca.crt')}`,
    `--tls-cert-file=${file('kube-apiserver.crt')}`,
    `--tls-private-key-file=${file('kube-apiserver.key')}`,
    '--service-account-issuer=https://kubernetes.default.svc',
    `--service-account-key-file=${file('service-account.pub')}`,
    `--service-account-signing-key-file=${file('service-account.key')}`,
    '--service-cluster-ip-range=10.96.0.0/16',
    // KWOK's kubelet serves the logs of the pods.
    `--kubelet-certificate-authority=${file('ca.crt')}`,
    `--kubelet-client-certificate=${file('kubelet-client.crt')}`,
    `--kubelet-client-key=${file('kubelet-client.key')}`,
    '--kubelet-preferred-address-types=InternalIP',
    '--profiling=false',
  ];
}

function controllerManager({ credentials, limitsRequests }: ControlPlane): string[] {
  return [
    `--kubeconfig=${credentials.kubeconfigPath('kube-controller-manager')}`,
    '--secure-port=0',
    '--leader-elect=false',
    `--controllers=${controllers.join()}`,
    // Shorter than the default of 15 s, so that tests don't wait long for an autoscaler.
    '--horizontal-pod-autoscaler-sync-period=1s',
    `--service-account-private-key-file=${credentials.file('service-account.key')}`,
    `--root-ca-file=${credentials.file('ca.crt')}`,
    ...buildRateLimit(limitsRequests),
    '--profiling=false',
  ];
}

function scheduler({ credentials, limitsRequests }: ControlPlane): string[] {
  return [
    `--kubeconfig=${credentials.kubeconfigPath('kube-scheduler')}`,
    '--secure-port=0',
    '--leader-elect=false',
    // If it sees a pod before the pod's new volume claim, it can miss the claim's events. By
    // default, it then only tries again after five minutes.
    '--pod-max-in-unschedulable-pods-duration=5s',
    ...buildRateLimit(limitsRequests),
    '--profiling=false',
  ];
}

function buildRateLimit(limitsRequests: boolean): string[] {
  // A negative rate turns off client-go's limiter. Zero would select its default.
  if (!limitsRequests) return ['--kube-api-qps=-1'];
  return [`--kube-api-qps=${clientRequestsPerSecond}`, `--kube-api-burst=${clientRequestsBurst}`];
}

/** KWOK manages the nodes that have this annotation. */
export const kwokNodeAnnotation = { 'kwok.x-k8s.io/node': 'fake' };

function kwok({ ports, credentials, kwokConfigFile }: ControlPlane): string[] {
  const [[key, value] = []] = Object.entries(kwokNodeAnnotation);
  return [
    `--kubeconfig=${credentials.kubeconfigPath('kwok')}`,
    `--config=${kwokConfigFile}`,
    `--manage-nodes-with-annotation-selector=${key}=${value}`,
    '--cidr=10.244.0.0/16',
    '--node-ip=127.0.0.1',
    `--node-port=${ports.kubelet}`,
    `--server-address=127.0.0.1:${ports.kubelet}`,
    `--tls-cert-file=${credentials.file('kwok-server.crt')}`,
    `--tls-private-key-file=${credentials.file('kwok-server.key')}`,
    '--node-lease-duration-seconds=40',
  ];
}
