/** The files of references.ts: a correct one, and the edits that users make to it. */
import type { World } from './checks.ts';
import { storageClassName } from './files.ts';
import { respell, type Spec } from './spellings.ts';

export type File = {
  readonly strategy: Spec['strategy'];
  readonly secret: string;
  readonly key: string;
  readonly isOptional: boolean;
  /** The mounted claim. `misspelt` isn't in `volumeClaims`, and `classless` has a misspelt class. */
  readonly claim: 'first' | 'second' | 'misspelt' | 'classless' | null;
  /** Adds a ReadWriteOnce claim that nothing mounts. */
  readonly hasSpareClaim: boolean;
  readonly database: string;
  readonly databaseKey: 'url' | 'host' | 'password';
  readonly ports: readonly number[];
  readonly probe: number;
  readonly target: number;
  /** The place of a second port in the Service. */
  readonly admin: 'first' | 'last' | null;
  /** The place of a variable that refers to another one. */
  readonly reference: 'first' | 'last' | null;
  readonly hosts: readonly string[];
  readonly certificate: string | null;
  /** Some of `spellings`. */
  readonly spellings: readonly string[];
};

export const goodFile: File = {
  strategy: undefined,
  secret: 'keys',
  key: 'KEY',
  isOptional: false,
  claim: 'first',
  hasSpareClaim: false,
  database: 'orders',
  databaseKey: 'url',
  ports: [8080],
  probe: 8080,
  target: 8080,
  admin: null,
  reference: null,
  hosts: ['shop', 'www'],
  certificate: 'tls',
  spellings: [],
};

export const recreating = { strategy: { type: 'Recreate' } } as const;

/** Many are correct, or only wrong after another one. */
export const edits: readonly Partial<File>[] = [
  {},
  recreating,
  { strategy: { type: 'RollingUpdate', maxUnavailable: '100%' } },
  { ports: [3000], probe: 3000, target: 3000 },
  { ports: [3000], probe: 3000 },
  { ports: [8080, 9090] },
  { ports: [9090] },
  { ports: [] },
  { probe: 9090 },
  { target: 80 },
  { ports: [8080, 9090], admin: 'first' },
  { ports: [8080, 9090], admin: 'last' },
  { reference: 'first' },
  { reference: 'last' },
  { database: 'restored' },
  { databaseKey: 'host' },
  { databaseKey: 'password' },
  { claim: 'second' },
  { claim: 'misspelt' },
  { claim: 'classless' },
  { claim: null },
  { hasSpareClaim: true },
  { secret: 'misspelt' },
  { key: 'MISSPELT' },
  { key: 'MISSPELT', isOptional: true },
  { hosts: ['www'] },
  { hosts: ['blog'] },
  { hosts: ['blog', 'shop', 'www'] },
  { hosts: [] },
  { certificate: null },
  { certificate: 'renewed' },
];

export function toMount(claimName: string) {
  return { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName } };
}

function toVolumeClaims({ claim, hasSpareClaim }: File, name: string) {
  const mounted = {
    name: `${name}-${claim}`,
    size: '1Gi',
    accessMode: 'ReadWriteMany' as const,
    storageClassName: claim === 'classless' ? 'misspelt' : storageClassName,
  };
  return [
    ...(claim === null || claim === 'misspelt' ? [] : [mounted]),
    ...(hasSpareClaim ? [{ name: `${name}-spare`, size: '2Gi', storageClassName }] : []),
  ];
}

function toIngress({ hosts, certificate }: File, name: string): Spec['ingress'] {
  const [host, ...aliases] = hosts.map((each) => `${name}-${each}.example.com`);
  if (host === undefined) return undefined;
  return { host, aliases, ...(certificate !== null && { tlsSecret: `${name}-${certificate}` }) };
}

function insert<Item>(items: Item[], item: Item, place: 'first' | 'last' | null): Item[] {
  if (place === null) return items;
  return place === 'first' ? [item, ...items] : [...items, item];
}

export function toSpec(file: File, image: string, world: World): Spec {
  const { name } = world;
  const secretKeyRef = {
    name: `${name}-${file.secret}`,
    key: file.key,
    ...(file.isOptional && { optional: true }),
  };
  const ports = file.ports.map((port) => ({ name: `web-${port}`, containerPort: port }));
  const volumeClaims = toVolumeClaims(file, name);
  const ingress = toIngress(file, name);
  const env: NonNullable<Spec['env']> = [
    { name: 'TOKEN', secretKeyRef },
    { name: 'DATABASE', database: { name: file.database, key: file.databaseKey } },
  ];
  const http = { name: 'http', port: 80, targetPort: file.target };
  const spec = {
    image,
    labels: { volumes: 'simulated' }, // See admission.ts.
    readinessProbe: { tcpSocket: { port: file.probe } },
    envFrom: [{ secretRef: { name: `${name}-settings` } }],
    env: insert(env, { name: 'HEADER', value: 'Bearer $(TOKEN)' }, file.reference),
    service: { ports: insert([http], { name: 'admin', port: 90, targetPort: 9090 }, file.admin) },
    ...(file.strategy && { strategy: file.strategy }),
    ...(ports.length > 0 && { ports }),
    ...(volumeClaims.length > 0 && { volumeClaims }),
    ...(file.claim !== null && { volumes: [toMount(`${name}-${file.claim}`)] }),
    ...(ingress && { ingress }),
  };
  return respell(spec, world, file.spellings);
}
