/**
 * Kubernetes defaults. A missing entry makes exports longer, and an unchanged PUT may add a
 * revision.
 */
import { isObject } from '@windlass/base';
import { type Fields, getMember } from './fields.ts';

const container = {
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
};
const probe = { timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 };
const files = { defaultMode: 0o644 };

/** Keyed by the name of the parent object or list. */
const defaults: Fields = {
  spec: {
    dnsPolicy: 'ClusterFirst',
    restartPolicy: 'Always',
    schedulerName: 'default-scheduler',
    terminationGracePeriodSeconds: 30,
    // In a volumeClaimTemplate.
    volumeMode: 'Filesystem',
    // In a Deployment's spec.
    minReadySeconds: 0,
    progressDeadlineSeconds: 600,
    revisionHistoryLimit: 10,
  },
  rollingUpdate: { maxSurge: '25%', maxUnavailable: '25%' },
  containers: container,
  initContainers: container,
  livenessProbe: probe,
  readinessProbe: probe,
  startupProbe: probe,
  httpGet: { path: '/', scheme: 'HTTP' },
  grpc: { service: '' },
  ports: { protocol: 'TCP' },
  fieldRef: { apiVersion: 'v1' },
  resourceFieldRef: { divisor: '0' },
  serviceAccountToken: { expirationSeconds: 3600 },
  hostPath: { type: '' },
  configMap: files,
  secret: files,
  projected: files,
  downwardAPI: files,
};

/** @param name the value's key in its parent, such as `spec` */
export function withoutDefaults(value: unknown, name: string): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutDefaults(item, name));
  if (!isObject(value)) return value;
  const own = getMember(defaults, name);
  const isDefault = (member: string, each: unknown) =>
    // Before 1.34, Kubernetes sends `creationTimestamp: null` in the templates of volume claims.
    each === null ||
    each === getMember(own, member) ||
    (own === container && member === 'imagePullPolicy' && each === getPullPolicy(value['image']));
  const kept: Record<string, unknown> = {};
  for (const member in value) {
    if (!isDefault(member, value[member])) kept[member] = withoutDefaults(value[member], member);
  }
  return kept;
}

function getPullPolicy(image: unknown): string | undefined {
  if (typeof image !== 'string') return undefined;
  const isLatest = /:latest(?:@|$)/.test(image) || !/[:@][^/]*$/.test(image);
  return isLatest ? 'Always' : 'IfNotPresent';
}
