/** What Kubernetes fills in. A default that is missing here only makes exports longer. */
import { isObject } from '@windlass/base';
import { type Fields, getMember } from './fields.ts';

const container = {
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
};
const probe = { timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 };
const files = { defaultMode: 0o644 };

/** By the name of the object or list that has the field. */
const defaults: Fields = {
  spec: {
    dnsPolicy: 'ClusterFirst',
    restartPolicy: 'Always',
    schedulerName: 'default-scheduler',
    terminationGracePeriodSeconds: 30,
  },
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
  configMap: files,
  secret: files,
  projected: files,
  downwardAPI: files,
};

/** @param name of the value in its parent, such as `spec` */
export function withoutDefaults(value: unknown, name: string): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutDefaults(item, name));
  if (!isObject(value)) return value;
  const isDefault = (member: string, each: unknown) =>
    each === getMember(getMember(defaults, name), member) ||
    (member === 'imagePullPolicy' && each === getPullPolicy(value['image']));
  const members = Object.entries(value)
    .filter(([member, each]) => !isDefault(member, each))
    .map(([member, each]) => [member, withoutDefaults(each, member)]);
  return Object.fromEntries(members);
}

function getPullPolicy(image: unknown): string | undefined {
  if (typeof image !== 'string') return undefined;
  const isLatest = /:latest(?:@|$)/.test(image) || !/[:@][^/]*$/.test(image);
  return isLatest ? 'Always' : 'IfNotPresent';
}
