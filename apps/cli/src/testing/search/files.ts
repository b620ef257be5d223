/** The files that users write, and what the cluster must have for each of their fields. */
import * as fc from 'fast-check';

const optional = <Value>(...values: Value[]) =>
  fc.option(fc.constantFrom(...values), { nil: undefined, freq: 3 });

type Port = { name?: string; port: number; targetPort?: number; appProtocol?: string };
type Command = { command?: string[]; args?: string[] };
type Texts = Record<string, string>;

export const bodySize = 'nginx.ingress.kubernetes.io/proxy-body-size';

/** The search creates this class. */
export const storageClassName = 'search';

/** Few values for each field, so that a later file often removes, changes or restores one. */
export const anyFields = fc.record(
  {
    env: optional(
      [{ name: 'A', value: '1' }],
      [
        { name: 'B', value: '' },
        { name: 'A', value: '2' },
      ],
    ),
    labels: optional<Texts>({ tier: 'a' }, { tier: 'b', zone: 'x' }),
    files: optional([{ path: '/etc/a', content: 'one' }], [{ path: '/etc/b', content: 'two' }]),
    service: optional<{ ports: Port[] }>(
      { ports: [{ name: 'http', port: 80 }] },
      { ports: [{ name: 'http', port: 81, targetPort: 80, appProtocol: 'http' }] },
      {
        ports: [
          { name: 'http', port: 80, targetPort: 81 },
          { name: 'admin', port: 90 },
        ],
      },
    ),
    ingress: optional<{ path?: string; annotations?: Texts; tlsSecret?: string }>(
      {},
      { path: '/shop', annotations: { [bodySize]: '8m' } },
      { tlsSecret: 'certificate' },
    ),
    autoscale: optional({ min: 1, max: 3, cpu: 70 }, { min: 2, max: 4, cpu: 50 }),
    disruptionBudget: optional<{ maxUnavailable?: number | string; minAvailable?: string }>(
      { maxUnavailable: 1 },
      { maxUnavailable: '25%' },
      { minAvailable: '0%' },
    ),
    jobs: optional<(Command & { name: string; schedule: string })[]>(
      [{ name: 'a', schedule: '0 3 29 2 *', command: ['report'] }],
      [
        { name: 'a', schedule: '0 4 29 2 *', args: ['report'] },
        { name: 'b', schedule: '0 5 29 2 *', command: ['clean'] },
      ],
    ),
    createServiceAccount: optional(true),
    hasVolumeClaim: optional(true),
    locks: optional(true, false),
    // Rare, because each run takes seconds.
    release: fc.constantFrom<Command | undefined>(undefined, undefined, undefined, {
      command: ['migrate'],
    }),
  },
  { noNullPrototype: true },
);

export type Fields = typeof anyFields extends fc.Arbitrary<infer Value> ? Value : never;
export type File = Fields & { readonly image: string };

export function toSpec({ hasVolumeClaim, ingress, ...file }: File, name: string) {
  return {
    ...file,
    readinessProbe: { tcpSocket: { port: 80 } },
    resources: { requests: { cpu: '0.01' } },
    envFrom: [{ secretRef: { name: 'keys' } }],
    serviceAccountName: file.createServiceAccount && name,
    ingress: file.service && ingress && { ...ingress, host: `${name}.example.com` },
    volumeClaims: hasVolumeClaim && [
      { name, size: '1Gi', storageClassName, accessMode: 'ReadWriteMany' },
    ],
  };
}

/** In the shape of `readFacts`. */
export function toFacts(file: File, name: string) {
  const { image, env, labels, files, service, autoscale, disruptionBudget, jobs } = file;
  const { ingress } = toSpec(file, name);
  return {
    image,
    env,
    labels,
    files,
    locks: file.locks === true,
    preStop: service && 5,
    service: service && {
      selectsPods: true,
      ports: service.ports.map((port) => ({ targetPort: port.port, ...port })),
    },
    ingress: ingress && {
      host: ingress.host,
      path: ingress.path ?? '/',
      backend: { name, port: { number: service?.ports[0]?.port } },
      bodySize: ingress.annotations?.[bodySize],
      tlsSecret: ingress.tlsSecret,
    },
    autoscale: autoscale && { ...autoscale, target: name },
    disruptionBudget: disruptionBudget && { ...disruptionBudget, selectsPods: true },
    jobs: jobs?.map((job) => ({ ...job, suspend: false })),
    jobImages: jobs?.map(() => image),
    createServiceAccount: file.createServiceAccount,
    hasVolumeClaim: file.hasVolumeClaim,
  };
}
export type Fact = keyof ReturnType<typeof toFacts>;
