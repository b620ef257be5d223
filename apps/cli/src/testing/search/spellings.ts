/** Other ways to write the same spec. Each one leaves alone what it doesn't apply to. */
import type { Schemas } from '@windlass/api-client';
import type { World } from './checks.ts';
import { storageClassName } from './files.ts';

export type Spec = Schemas['PutDeploymentRequest'];
type Respelling = (spec: Spec, world: World) => object;

const sameQuantities: Record<string, string> = { '1Gi': '1024Mi', '2Gi': '2147483648' };

/** A number for a name, and a name for a number. An undeclared port has only one spelling. */
function respellPort({ ports = [] }: Spec, port: number | string): number | string {
  const byName = ports.find(({ name }) => name === port);
  const byNumber = ports.find(({ containerPort }) => containerPort === port);
  return byName?.containerPort ?? byNumber?.name ?? port;
}

/** Each returns the fields that it replaces. */
const respellings = {
  'defaults of the pods': ({ ports, env, volumes }) => ({
    ports: ports?.map((port) => ({ protocol: 'TCP', ...port })),
    env: env?.map(({ secretKeyRef, ...variable }) => ({
      ...variable,
      secretKeyRef: secretKeyRef && { optional: false, ...secretKeyRef },
    })),
    volumes: volumes?.map((volume) => ({ readOnly: false, ...volume })),
  }),
  'defaults of the Service and the Ingress': ({ service, ingress }) => ({
    service: service && {
      type: 'ClusterIP',
      ...service,
      ports: service.ports.map((port) => ({ protocol: 'TCP', targetPort: port.port, ...port })),
    },
    ingress: ingress && { path: '/', ...ingress },
  }),
  'default strategy': ({ strategy }) => ({
    strategy: strategy ?? { type: 'RollingUpdate', maxSurge: '25%', maxUnavailable: '25%' },
  }),
  'default access mode': ({ volumeClaims }) => ({
    volumeClaims: volumeClaims?.map((claim) => ({ accessMode: 'ReadWriteOnce', ...claim })),
  }),
  'default class, named or not': ({ volumeClaims }, { hasDefaultClass }) => ({
    volumeClaims: volumeClaims?.map((claim) => {
      if (claim.storageClassName === undefined) return { ...claim, storageClassName };
      const isDefault = hasDefaultClass && claim.storageClassName === storageClassName;
      return isDefault ? { ...claim, storageClassName: undefined } : claim;
    }),
  }),
  'empty lists': ({ ports = [], volumes = [], volumeClaims = [] }) => ({
    ports,
    volumes,
    volumeClaims,
  }),
  'other units': ({ volumeClaims }) => ({
    volumeClaims: volumeClaims?.map(({ size, ...claim }) => ({
      ...claim,
      size: sameQuantities[size] ?? size,
    })),
  }),
  'name or number of the target': (spec) => ({
    service: spec.service && {
      ...spec.service,
      ports: spec.service.ports.map((port) => ({
        ...port,
        targetPort: respellPort(spec, port.targetPort ?? port.port),
      })),
    },
  }),
  'name or number of the probed port': (spec) => {
    const port = spec.readinessProbe?.tcpSocket?.port;
    if (port === undefined) return {};
    const tcpSocket = { port: respellPort(spec, port) };
    return { readinessProbe: { ...spec.readinessProbe, tcpSocket } };
  },
  'reversed lists': ({ env, ports, volumeClaims, jobs }) => ({
    env: env?.some(({ value }) => value?.includes('$(')) ? env : env?.toReversed(),
    ports: ports?.toReversed(),
    volumeClaims: volumeClaims?.toReversed(),
    jobs: jobs?.toReversed(),
  }),
  'an alias as the host': ({ ingress }) => {
    if (ingress?.aliases === undefined) return {};
    const [host, ...aliases] = [...ingress.aliases, ingress.host];
    return { ingress: { ...ingress, host, aliases } };
  },
  'databases with their namespace': ({ env }, { namespace }) => ({
    env: env?.map(({ database, ...variable }) => ({
      ...variable,
      database: database && { ...database, name: `${database.name.split('.')[0]}.${namespace}` },
    })),
  }),
  valueFrom: ({ env }) => ({
    env: env?.map(({ secretKeyRef, ...variable }) =>
      secretKeyRef ? { ...variable, valueFrom: { secretKeyRef } } : variable,
    ),
  }),
  'another name for the volume': ({ volumes }) => ({
    volumes: volumes?.map((volume) => ({ ...volume, name: `my-${volume.name}` })),
  }),
  'a slash after the mount path': ({ volumes }) => ({
    volumes: volumes?.map(({ mountPath, ...volume }) => ({
      ...volume,
      mountPath: mountPath?.replace(/\/?$/, '/'),
    })),
  }),
} satisfies Record<string, Respelling>;

export const spellings = Object.keys(respellings);

/** @param chosen some of `spellings` */
export function respell(spec: Spec, world: World, chosen: readonly string[]): Spec {
  const result = { ...spec };
  for (const [name, respelling] of Object.entries<Respelling>(respellings)) {
    if (chosen.includes(name)) Object.assign(result, respelling(result, world));
  }
  return result;
}
