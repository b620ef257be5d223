import type { DeploymentSpec } from './types.ts';

const keyRef = { name: 'x', key: 'x' };
const quantities = { cpu: '1', memory: '1' };
/** Two kinds at once, so that it differs from every real one. */
const probe = { tcpSocket: { port: 1 }, exec: { command: [''] } };

/** A spec that sets every field, to a value that no real spec has. */
export const everyField: DeploymentSpec = {
  image: '',
  replicas: -1,
  ports: [{ containerPort: 1 }],
  env: [{ name: 'x', secretKeyRef: keyRef }],
  envFrom: [{ configMapRef: { name: '' } }],
  resources: { requests: quantities, limits: quantities },
  livenessProbe: probe,
  readinessProbe: probe,
  startupProbe: probe,
  command: [''],
  args: [''],
  labels: {},
  annotations: {},
  volumes: [{ name: '', mountPath: '', emptyDir: {} }],
  initContainers: [{ name: '', image: '' }],
  nodeSelector: {},
  tolerations: [{ key: ' ' }],
  serviceAccountName: '',
  imagePullSecrets: [''],
  securityContext: {
    privileged: true,
    allowPrivilegeEscalation: true,
    runAsNonRoot: true,
    runAsUser: -1,
    runAsGroup: -1,
    fsGroup: -1,
    readOnlyRootFilesystem: true,
    capabilities: { add: [''], drop: [''] },
    seccompProfile: { type: 'Unconfined' },
  },
  strategy: { type: 'RollingUpdate', maxSurge: -1 },
  minReadySeconds: -1,
  progressDeadlineSeconds: -1,
  revisionHistoryLimit: -1,
  terminationGracePeriodSeconds: -1,
  service: { ports: [{ port: 1 }] },
  ingress: { host: '' },
  paused: true,
  restartedAt: '',
};
