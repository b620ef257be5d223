/** What a domain needs: where its DNS records must point, and a certificate. */
import { isIPv6 } from 'node:net';
import { shortName } from '@windlass/base';
import { toReferenced } from '@windlass/deployment-cluster';
import { checkCertificate, createdFor, issuerAnnotation } from '@windlass/deployment-model';
import type { DeploymentRecord } from '@windlass/deployment-store';
import { findObject, ingresses, type KubeClient, KubeError, secrets } from '@windlass/kube';
import type { Ingress } from '@windlass/kube-model';
import { type Static, Type } from 'typebox';
import { nullableText, nullableTimestamp, oneOf } from '../common/http/schemas/primitives.ts';

/** `windlass get` waits this long during an outage of the cluster. */
const deadlineMs = 3_000;
const states = ['valid', 'pending', 'expired', 'wrong-host', 'missing', 'unknown'] as const;

export const ingressStatusSchema = Type.Object(
  {
    dnsRecords: Type.Array(
      Type.Object({ type: oneOf('The type.', ['A', 'AAAA', 'CNAME']), value: Type.String() }),
    ),
    note: nullableText('Why there are no records.'),
    certificate: Type.Object({
      state: oneOf('`valid` covers the hosts and the expiry, but not the issuer.', states),
      expiresAt: nullableTimestamp('When it expires.'),
      message: nullableText('Why it is not valid.'),
    }),
  },
  { $id: 'IngressStatus', description: 'The DNS records to create, and the certificate.' },
);
type Status = Static<typeof ingressStatusSchema>;

export async function readIngressStatus(
  kube: KubeClient | null,
  { namespace, identifier, uid }: DeploymentRecord,
): Promise<Status> {
  const key = { namespace, name: shortName(identifier), deadlineMs };
  const found = kube ? await findObject(kube, ingresses, key).catch(ignoreFailure) : undefined;
  const ingress = found && createdFor({ metadata: { uid } }, found);
  if (!kube || !ingress) {
    const note = ingress === null ? 'The deployment has no Ingress.' : "The cluster can't be read.";
    return { dnsRecords: [], note, certificate: unknown(null) };
  }
  const addresses = ingress.status?.loadBalancer?.ingress ?? [];
  // A host with a CNAME can have no other record.
  const alias = addresses.find(({ hostname }) => hostname)?.hostname;
  const dnsRecords: Status['dnsRecords'] = alias
    ? [{ type: 'CNAME', value: alias }]
    : addresses.flatMap(({ ip }) => (ip ? { type: isIPv6(ip) ? 'AAAA' : 'A', value: ip } : []));
  const note = dnsRecords[0] ? null : "The ingress controller hasn't published an address yet.";
  return { dnsRecords, note, certificate: await readCertificate(kube, namespace, ingress) };
}

async function readCertificate(kube: KubeClient, namespace: string, { metadata, spec }: Ingress) {
  const { secretName: name, hosts = [] } = spec?.tls?.[0] ?? {};
  if (!name) return unknown('The ingress controller uses its default certificate.');
  const key = { namespace, name, deadlineMs };
  const found = await findObject(kube, secrets, key).catch(ignoreFailure);
  if (found === undefined) return unknown(`Windlass can't read the Secret ${name}.`);
  const secret = found && toReferenced(found);
  const { state, problem } = checkCertificate(secret, [...hosts], Date.now());
  const expiresAt = secret?.certificate?.validToDate.toJSON() ?? null;
  if (state !== 'missing' || !metadata.annotations?.[issuerAnnotation])
    return { state, expiresAt, message: problem && `The Secret ${name} ${problem}.` };
  const message = "cert-manager hasn't issued it yet. Check the DNS records of all hosts.";
  return { state: 'pending' as const, expiresAt, message };
}

const unknown = (message: string | null) =>
  ({ state: 'unknown', expiresAt: null, message }) as const;

function ignoreFailure(error: unknown): undefined {
  if (!(error instanceof KubeError)) throw error;
}
