/**
 * A pod template as KubeDB's webhook writes it into a resource: the engine's container and three
 * others, each with its environment, mounts, probe and security context. About 12 KB of JSON.
 */

const sidecars = ['pg-coordinator', 'exporter', 'postgres-init-container'] as const;
const variablesPerContainer = 16;
const mountsPerContainer = 6;

/** @param containers the containers of the resource that Windlass created, engine first */
export function buildPodTemplate(containers: readonly object[]): object {
  return {
    spec: {
      containers: [...containers, ...sidecars.map((name) => ({ name }))].map(withDefaults),
      podPlacementPolicy: { name: 'default' },
      securityContext: { fsGroup: 70, runAsNonRoot: true },
      serviceAccountName: 'database',
      terminationGracePeriodSeconds: 30,
    },
  };
}

function withDefaults(container: object): object {
  return {
    image: 'registry.example/kubedb/postgres:17.2-bookworm',
    env: Array.from({ length: variablesPerContainer }, (_unused, index) => ({
      name: `DATABASE_SETTING_${index}`,
      valueFrom: {
        secretKeyRef: { name: 'database-settings', key: `setting-${index}`, optional: true },
      },
    })),
    volumeMounts: Array.from({ length: mountsPerContainer }, (_unused, index) => ({
      name: `volume-${index}`,
      mountPath: `/var/run/database/volume-${index}`,
      readOnly: true,
    })),
    livenessProbe: {
      exec: { command: ['/scripts/probe.sh', '--timeout=5'] },
      initialDelaySeconds: 30,
      periodSeconds: 10,
      timeoutSeconds: 5,
      failureThreshold: 3,
    },
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      runAsGroup: 70,
      runAsNonRoot: true,
      runAsUser: 70,
      seccompProfile: { type: 'RuntimeDefault' },
    },
    ...container,
  };
}
