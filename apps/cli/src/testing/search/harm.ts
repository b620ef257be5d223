/** Checks 9 to 11. They compare the cluster before and after a command, and know no spec. */
import { X509Certificate } from 'node:crypto';
import type * as kube from '@windlass/kube-model';
import { expect } from 'vitest';
import { type Result, type World, windlass } from './checks.ts';
import { list, listAdditions, listAll } from './objects.ts';

/** A warning only excuses the faults of its own topic. */
export const topics = {
  secret: /secret|database/i,
  database: /database/i,
  claim: /claim/i,
  port: /\bports?\b|targetPort/i,
  certificate: /certificate|tlsSecret|HTTPS/i,
};
type Fault = { readonly topic: keyof typeof topics; readonly text: string };
type Secret = kube.KubeObject & { readonly data?: Readonly<Record<string, string>> };
type Snapshot = Awaited<ReturnType<typeof readSnapshot>>;

const unless = (isFine: unknown, topic: Fault['topic'], text: string): Fault[] =>
  isFine ? [] : [{ topic, text }];

export async function readSnapshot(world: World) {
  const [[deployment], [service], [ingress], claims, secrets, additions] = await Promise.all([
    list<kube.Deployment>(world, 'deployments'),
    list<kube.Service>(world, 'services'),
    list<kube.Ingress>(world, 'ingresses'),
    list(world, 'persistentvolumeclaims'),
    listAll<Secret>(world, 'secrets'),
    listAdditions(world),
  ]);
  const { template, strategy } = deployment?.spec ?? {};
  const { env = [], envFrom = [], ports = [] } = template?.spec?.containers[0] ?? {};
  const data = new Map(secrets.map((each) => [each.metadata.name, each.data]));
  const volumeClaimIds = new Map(claims.map(({ metadata }) => [metadata.name, metadata.uid]));
  const [claim] = (template?.spec?.volumes ?? []).flatMap(
    (each) => each.persistentVolumeClaim?.claimName ?? [],
  );
  const missing = [
    ...envFrom
      .flatMap(({ secretRef }) => secretRef ?? [])
      .flatMap(({ name }) => unless(data.has(name), 'secret', `the Secret ${name} is missing`)),
    ...env
      .flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? [])
      .flatMap(({ name, key, optional }) =>
        unless(optional || data.get(name)?.[key], 'secret', `the key ${name}/${key} is missing`),
      ),
    ...unless(!claim || volumeClaimIds.has(claim), 'claim', `the claim ${claim} is missing`),
  ];
  const declared: unknown[] = ports.flatMap(({ name, containerPort }) => [name, containerPort]);
  const unreachable = (service?.spec?.ports ?? []).flatMap(({ targetPort: port }) =>
    // A container that declares no ports may listen on any.
    unless(ports.length === 0 || declared.includes(port), 'port', `no pod has the port ${port}`),
  );
  const uncovered = (ingress?.spec?.tls ?? []).flatMap(({ secretName, hosts = [] }) => {
    const pem = data.get(secretName)?.['tls.crt'];
    const covers = pem && hosts.every((host) => new X509Certificate(atob(pem)).checkHost(host));
    const text = `the certificate is ${pem ? "another host's" : 'missing'}`;
    return unless(!secretName || covers, 'certificate', text);
  });
  return {
    workload: { template, service: service?.spec, ingress: ingress?.spec, volumeClaimIds },
    isRecreate: strategy?.type === 'Recreate',
    isReady: Boolean(deployment?.status?.readyReplicas),
    claim,
    /** Its Secret has the random suffix of the resource, so it identifies the database. */
    database: env.find(({ name }) => name === 'DATABASE')?.valueFrom?.secretKeyRef?.name,
    /** What keeps a real pod from starting. */
    missing,
    faults: [...missing, ...unreachable, ...uncovered],
    additions,
  };
}

/** @param isAsked whether the user has written the names of the claim and the database */
function listSwaps(before: Snapshot, after: Snapshot, isAsked: boolean): Fault[] {
  const [old, now] = [before, after].map(({ claim, workload }) =>
    workload.volumeClaimIds.get(claim),
  );
  return [
    ...unless(before.claim !== after.claim || old === now, 'claim', 'the claim is a new one'),
    ...(['claim', 'database'] as const).flatMap((topic) => {
      const [from, to] = [before[topic], after[topic]];
      const text = `the ${topic} went from ${from} to ${to}`;
      return unless(isAsked || !from || !to || from === to, topic, text);
    }),
  ];
}

export const listWarnings = ({ stderr }: Result) =>
  stderr.split('\n').filter((line) => /^warning: (?!.*readinessProbe)/.test(line));

export const isRefusal = ({ code, stderr }: Result) => code !== 0 && /accept-?risk/i.test(stderr);

/** Check 10. An object that the spec no longer has takes its additions with it. */
export function expectAdditions(
  before: Snapshot,
  after: Snapshot,
  warnings = '',
  isRollback = false,
) {
  const gone = [...after.additions]
    .flatMap(([uid, now]) => before.additions.get(uid)?.filter((path) => !now.includes(path)) ?? [])
    // A warning must name the kind, with which the path starts.
    .filter((path) => !warnings.toLowerCase().includes(path.replace(/(?:(?<=ss)e)?s\..*/, '')))
    // A rollback restores the whole pod template, as it has run.
    .filter((path) => !(isRollback && path.startsWith('deployments.spec.template.')));
  expect(gone, 'check 10: nothing that others added is gone').toEqual([]);
}

/**
 * Runs a command that changes the deployment, and overrides a refusal. The caller judges failures.
 *
 * @param known see `Model`
 */
export async function change(
  known: { readonly isDamaged: boolean; readonly hasExported?: boolean },
  world: World,
  line: string,
  stdin?: string,
): Promise<Result> {
  const before = await readSnapshot(world);
  let result = await windlass(world, line, stdin);
  const refusal = isRefusal(result) ? result.stderr : null;
  if (refusal !== null) {
    const { workload } = await readSnapshot(world);
    // The garbage collector may still be deleting the objects of a deleted Deployment.
    if (before.workload.template ?? workload.template)
      expect(workload, 'check 11: a refusal changes nothing').toEqual(before.workload);
    result = await windlass(world, `${line} --accept-risk`, stdin);
    expect(isRefusal(result) && result.stderr, 'check 11: the override works').toBe(false);
  }
  if (result.code !== 0) return result;
  const after = await readSnapshot(world);
  const warnings = listWarnings(result).join('\n');
  const harm = [...after.faults, ...listSwaps(before, after, line.startsWith('apply'))];
  const silent = harm.filter(({ topic }) => !topics[topic].test(warnings));
  expect(silent, `check 9: no harm without a warning\n${result.stderr}`).toEqual([]);
  if (!known.hasExported) expectAdditions(before, after, warnings, line.startsWith('rollback'));
  const [old, now] = [before, after].map(({ workload }) => JSON.stringify(workload.template));
  if (refusal !== null) {
    const hasCause = known.isDamaged || harm.length > 0;
    expect(hasCause, `check 11: no refusal without a cause\n${refusal}`).toBe(true);
    expect(warnings, 'check 11: an accepted risk is a warning').not.toBe('');
  } else if (before.isReady && after.isRecreate && old !== now)
    expect(after.missing, 'check 11: Recreate stops no pod for one that cannot start').toEqual([]);
  return result;
}
