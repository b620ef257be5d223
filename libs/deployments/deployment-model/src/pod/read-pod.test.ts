import { describe, expect, it } from 'vitest';
import { readPod } from './read-pod.ts';
import { toPod } from './to-pod.ts';
import type { PodFields } from './types.ts';

describe('readPod', () => {
  it('is the reverse of toPod', () => {
    const pods: PodFields = {
      image: 'nginx:1.28',
      command: ['nginx'],
      args: ['-v'],
      env: [
        { name: 'MODE', value: 'fast' },
        { name: 'TOKEN', secretKeyRef: { name: 'tokens', key: 'api' } },
        { name: 'LEVEL', configMapKeyRef: { name: 'settings', key: 'level', optional: true } },
      ],
      ports: [
        { containerPort: 80, name: 'http' },
        { containerPort: 53, protocol: 'UDP' },
      ],
      resources: { requests: { cpu: '1' }, limits: { memory: '1Gi' } },
      livenessProbe: { httpGet: { path: '/health', port: 80 }, periodSeconds: 5 },
      readinessProbe: { grpc: { port: 90 } },
      startupProbe: { exec: { command: ['true'] } },
      volumes: [
        {
          name: 'settings',
          mountPath: '/settings',
          readOnly: true,
          configMap: { name: 'settings' },
        },
        {
          name: 'settings',
          mountPath: '/etc/app.conf',
          subPath: 'app.conf',
          configMap: { name: 'settings' },
        },
        { name: 'tokens', mountPath: '/tokens', secret: { secretName: 'tokens' } },
        { name: 'data', mountPath: '/data', subPath: 'a', emptyDir: {} },
      ],
      securityContext: { runAsUser: 7, privileged: false, capabilities: { drop: ['ALL'] } },
      envFrom: [{ prefix: 'APP_', configMapRef: { name: 'settings' } }],
      initContainers: [
        {
          name: 'migrate',
          image: 'migrate:1',
          args: ['up'],
          env: [{ name: 'TOKEN', secretKeyRef: { name: 'tokens', key: 'api' } }],
          volumeMounts: [{ name: 'data', mountPath: '/out' }],
          securityContext: { runAsUser: 0 },
        },
      ],
      containers: [
        { name: 'proxy', image: 'proxy:1', imagePullPolicy: 'Always', securityContext: {} },
      ],
      lifecycle: { preStop: { sleep: { seconds: 5 } } },
      containerSecurityContext: { runAsUser: 8 },
      containerRestartPolicy: 'Always',
      podResources: { limits: { cpu: '2' } },
      affinity: {},
      nodeSelector: { disk: 'ssd' },
      tolerations: [{ key: 'gpu', operator: 'Exists', effect: 'NoSchedule' }],
      serviceAccountName: 'web',
      imagePullSecrets: ['registry'],
      terminationGracePeriodSeconds: 5,
      labels: { team: 'shop' },
      annotations: { 'example.com/inject': 'on' },
    };
    const template = toPod(pods, 'web');
    expect(template.spec.volumes).toHaveLength(3);
    expect(template.spec).toMatchObject({
      containers: [
        { restartPolicy: 'Always', securityContext: { runAsUser: 8, privileged: false } },
        { name: 'proxy' },
      ],
      resources: pods.podResources,
      securityContext: { runAsUser: 7 },
    });
    expect(readPod(template, 'web')).toEqual(pods);
  });

  it('only leaves out defaults and reserved names', () => {
    const probe = { httpGet: { path: '/', port: 80, scheme: 'HTTP' }, timeoutSeconds: 1 };
    const fieldRef = { apiVersion: 'v1', fieldPath: 'status.podIP' };
    const ours = {
      name: 'web',
      image: 'nginx:1.28',
      env: [{ name: 'EMPTY' }, { name: 'POD_IP', valueFrom: { fieldRef } }],
      livenessProbe: { ...probe, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 },
      volumeMounts: [{ name: 'claim', mountPath: '/data' }],
      resources: {},
    };
    const pod = {
      containers: [{ name: 'sidecar', image: 'theirs' }, ours],
      volumes: [{ name: 'claim', persistentVolumeClaim: { claimName: 'data' } }],
      initContainers: [{ name: 'proxy', image: 'theirs', restartPolicy: 'Always' }],
      securityContext: {},
      terminationGracePeriodSeconds: 30,
    };
    const metadata = { annotations: { 'kubectl.kubernetes.io/restartedAt': '2026-12-21' } };
    expect(readPod({ metadata, spec: pod }, 'web')).toEqual({
      image: 'nginx:1.28',
      env: [
        { name: 'EMPTY', value: '' },
        { name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
      ],
      livenessProbe: { httpGet: { port: 80 } },
      containers: [pod.containers[0]],
      initContainers: pod.initContainers,
      volumes: [{ ...pod.volumes[0], mountPath: '/data' }],
    });
  });

  it.each([
    ['ab', 'ba', true],
    ['abc', 'ac', false],
    ['ab', 'aba', false],
  ])('keeps the order of the volumes %s and the mounts %s', (names, mounted, isSeparate) => {
    const volumes = names.split('').map((name) => ({ name, emptyDir: {} }));
    const volumeMounts = mounted.split('').map((name, index) => ({ name, mountPath: `/${index}` }));
    const spec = { containers: [{ name: 'web', image: 'web:1', volumeMounts }], volumes };
    const fields = readPod({ spec }, 'web');
    expect('volumeMounts' in fields).toBe(isSeparate);
    expect(toPod(fields, 'web').spec).toEqual(spec);
  });
});
