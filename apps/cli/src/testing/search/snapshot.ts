/** What the pods use and the Ingress serves, and what is broken, as the cluster has it. */
import { X509Certificate } from 'node:crypto';
import type * as kube from '@windlass/kube-model';
import { storageClassName } from './files.ts';
import { list, listAdditions, listAll, type Target } from './objects.ts';

/** A warning and a fault only explain each other if they have the same topic. */
export const topics = {
  secret: /secret|database/i,
  database: /database/i,
  claim: /claim/i,
  port: /\bports?\b|targetPort/i,
  certificate: /certificate|tlsSecret|HTTPS/i,
  jobs: /cron jobs/,
  variable: /\$\(\w+\)/,
  host: /\.example\.com/,
};
export type Fault = { readonly topic: keyof typeof topics; readonly text: string };
export type Snapshot = Awaited<ReturnType<typeof readSnapshot>>;
type Secret = kube.KubeObject & { readonly data?: Readonly<Record<string, string>> };
type Secrets = ReadonlyMap<string | undefined, Secret['data']>;

export const unless = (isFine: unknown, topic: Fault['topic'], text: string): Fault[] =>
  isFine ? [] : [{ topic, text }];

export async function readSnapshot(target: Target) {
  const [[deployment], [service], [ingress], claims, secretList, additions] = await Promise.all([
    list<kube.Deployment>(target, 'deployments'),
    list<kube.Service>(target, 'services'),
    list<kube.Ingress>(target, 'ingresses'),
    list<kube.PersistentVolumeClaim>(target, 'persistentvolumeclaims'),
    listAll<Secret>(target, 'secrets'),
    listAdditions(target),
  ]);
  const { template, strategy } = deployment?.spec ?? {};
  const container = template?.spec?.containers[0];
  const secrets = new Map(secretList.map((each) => [each.metadata.name, each.data]));
  const volumeClaimIds = new Map(claims.map(({ metadata }) => [metadata.name, metadata.uid]));
  const [claim] = (template?.spec?.volumes ?? []).flatMap(
    (each) => each.persistentVolumeClaim?.claimName ?? [],
  );
  const missing = [...checkSecrets(container, secrets), ...checkClaim(claim, claims)];
  const ports = toPorts(container, service, ingress);
  const unresolved = ports.targets.flatMap((port) =>
    unless(typeof port === 'number', 'port', `no port has the name ${port}`),
  );
  return {
    workload: { template, service: service?.spec, ingress: ingress?.spec, volumeClaimIds },
    image: container?.image,
    stopsAllPods:
      strategy?.type === 'Recreate' || strategy?.rollingUpdate?.maxUnavailable === '100%',
    isStopped: deployment?.spec?.replicas === 0,
    isReady: Boolean(deployment?.status?.readyReplicas),
    claim,
    database: findDatabase(container),
    ports,
    hosts: (ingress?.spec?.rules ?? []).map(({ host }) => host),
    path: ingress?.spec?.rules?.[0]?.http?.paths[0]?.path ?? '/',
    /** What keeps a real pod from starting. */
    missing,
    faults: [
      ...missing,
      ...unresolved,
      ...checkVariables(container),
      ...checkCertificates(ingress, secrets),
    ],
    additions,
  };
}

/** Its host and its Secrets start with the name of the resource, which has a random suffix. */
function findDatabase(container: kube.Container | undefined): string | undefined {
  const { value, valueFrom } = container?.env?.find(({ name }) => name === 'DATABASE') ?? {};
  return /^\w+-\w+/.exec(value ?? valueFrom?.secretKeyRef?.name ?? '')?.[0];
}

function checkSecrets(container: kube.Container | undefined, secrets: Secrets): Fault[] {
  const { env = [], envFrom = [] } = container ?? {};
  const database = findDatabase(container);
  const hasDatabase = !database || [...secrets.keys()].some((name) => name?.startsWith(database));
  return [
    ...envFrom
      .flatMap(({ secretRef }) => secretRef ?? [])
      .flatMap(({ name }) => unless(secrets.has(name), 'secret', `the Secret ${name} is missing`)),
    ...env
      .flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? [])
      .flatMap(({ name, key, optional }) =>
        unless(optional || secrets.get(name)?.[key], 'secret', `the key ${name}/${key} is missing`),
      ),
    ...unless(hasDatabase, 'secret', `the database ${database} is missing`),
  ];
}

function checkVariables(container: kube.Container | undefined): Fault[] {
  const { env = [] } = container ?? {};
  return env.flatMap(({ name }, index) => {
    const isUsedEarlier = env.slice(0, index).some(({ value }) => value?.includes(`$(${name})`));
    return unless(!isUsedEarlier, 'variable', `$(${name}) is not expanded`);
  });
}

function checkClaim(name: string | undefined, claims: kube.PersistentVolumeClaim[]): Fault[] {
  if (name === undefined) return [];
  const { spec } = claims.find(({ metadata }) => metadata.name === name) ?? {};
  const text = `the claim ${name} ${spec ? 'has a class that is' : 'is'} missing`;
  return unless(spec?.storageClassName === storageClassName, 'claim', text);
}

function checkCertificates(ingress: kube.Ingress | undefined, secrets: Secrets): Fault[] {
  return (ingress?.spec?.tls ?? []).flatMap(({ secretName, hosts = [] }) => {
    const pem = secrets.get(secretName)?.['tls.crt'];
    const covers = pem && hosts.every((host) => coversHost(pem, host));
    const text = `the certificate is ${pem ? "another host's" : 'missing'}`;
    return unless(!secretName || covers, 'certificate', text);
  });
}

/** Whether this Secret has a certificate for the hosts of the search. */
export async function hasCertificate(target: Target, name: string): Promise<boolean> {
  const secrets = await listAll<Secret>(target, 'secrets');
  const pem = secrets.find(({ metadata }) => metadata.name === name)?.data?.['tls.crt'];
  return pem !== undefined && coversHost(pem, 'any.example.com');
}

function coversHost(base64Pem: string, host: string): boolean {
  return new X509Certificate(atob(base64Pem)).checkHost(host) !== undefined;
}

/** As numbers, except for a name that no port has. */
function toPorts(
  container: kube.Container | undefined,
  service: kube.Service | undefined,
  ingress: kube.Ingress | undefined,
) {
  const { ports = [], readinessProbe } = container ?? {};
  const resolve = (port: number | string | undefined) =>
    ports.find(({ name }) => name === port)?.containerPort ?? port;
  const declared = ports.map(({ containerPort }) => resolve(containerPort));
  const known = new Set([...declared, resolve(readinessProbe?.tcpSocket?.port)]);
  const targets = (service?.spec?.ports ?? []).map(({ targetPort }) => resolve(targetPort));
  const backend = ingress?.spec?.rules?.[0]?.http?.paths[0]?.backend.service?.port?.number;
  const published = service?.spec?.ports?.find(({ port }) => port === backend);
  return {
    declared,
    targets,
    unknown: targets.filter((port) => !known.has(port)),
    existing: [...known, ...targets],
    public: resolve(published?.targetPort),
  };
}
