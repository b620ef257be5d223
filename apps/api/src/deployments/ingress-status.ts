/** What a domain needs: where its DNS records must point, and a certificate. */
import { isIP, isIPv6 } from 'node:net';
import { createIssuanceReader, toReferenced } from '@windlass/deployment-cluster';
import {
  type CertificateUse,
  certificateStates,
  createdFor,
  describeServed,
  findIssuanceName,
  formatGateway,
  issuerAnnotation,
  judgeCertificate,
  listCertificateUses,
} from '@windlass/deployment-model';
import type { DeploymentRecord } from '@windlass/deployment-store';
import {
  findObject,
  gateways,
  httpRoutes,
  ingresses,
  type KubeClient,
  KubeError,
  secrets,
} from '@windlass/kube';
import { type HttpRoute, type Ingress, toGatewayName } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { type Static, Type } from 'typebox';
import { nullableText, nullableTimestamp, oneOf } from '../common/http/schemas/primitives.ts';

/** `windlass get` waits this long during an outage of the cluster. */
const deadlineMs = 3_000;

export const ingressStatusSchema = Type.Object(
  {
    dnsRecords: Type.Array(
      Type.Object({ type: oneOf('The type.', ['A', 'AAAA', 'CNAME']), value: Type.String() }),
    ),
    note: nullableText('Why there are no records.'),
    certificate: Type.Object({
      state: oneOf("`valid` doesn't mean that clients trust the issuer.", certificateStates),
      expiresAt: nullableTimestamp('When it expires, or its chain if that is earlier.'),
      message: nullableText('Why it is not valid.'),
      issuer: nullableText("Who has signed it, and in parentheses, cert-manager's issuer."),
      issuerNote: nullableText('Set if new Ingresses get another issuer than this one.'),
    }),
  },
  {
    $id: 'IngressStatus',
    description: 'The DNS records to create, and the certificate. Of several, this is the worst.',
  },
);
type Status = Static<typeof ingressStatusSchema>;

/** @param defaultIssuer the setting CERTIFICATE_ISSUER */
export async function readIngressStatus(
  kube: KubeClient | null,
  { namespace, identifier, uid }: DeploymentRecord,
  defaultIssuer: string | null,
): Promise<Status> {
  const key = { namespace, name: shortName(identifier), deadlineMs };
  const found = kube ? await findObject(kube, ingresses, key).catch(ignoreFailure) : undefined;
  const ingress = found && createdFor({ metadata: { uid } }, found);
  if (!kube || ingress === undefined) return withoutRecords("The cluster can't be read.");
  if (ingress === null) {
    const named = await findObject(kube, httpRoutes, key).catch(ignoreFailure);
    const route = createdFor({ metadata: { uid } }, named ?? null);
    if (route === null) return withoutRecords('The deployment has no Ingress or HTTPRoute.');
    return readRouteStatus(kube, route);
  }
  const addresses = ingress.status?.loadBalancer?.ingress ?? [];
  const dnsRecords = toDnsRecords(addresses.flatMap(({ hostname, ip }) => hostname || ip || []));
  const note = dnsRecords[0] ? null : "The ingress controller hasn't published an address yet.";
  const certificate = await readWorstCertificate(kube, namespace, ingress);
  const issuerNote = describeOtherIssuer(ingress, defaultIssuer);
  return { dnsRecords, note, certificate: { ...certificate, issuerNote } };
}

/** The addresses are those of the route's first Gateway. */
async function readRouteStatus(kube: KubeClient, route: HttpRoute): Promise<Status> {
  const [name] = (route.spec?.parentRefs ?? []).flatMap((each) => toGatewayName(each, route) ?? []);
  if (name === undefined) return withoutRecords('The HTTPRoute names no Gateway.');
  const subject = `The Gateway ${formatGateway(name)}`;
  const gateway = await findObject(kube, gateways, { ...name, deadlineMs }).catch(ignoreFailure);
  if (gateway === undefined) return withoutRecords(`${subject} can't be read.`);
  if (gateway === null) return withoutRecords(`${subject} doesn't exist.`);
  // Other types of addresses only have a meaning for their controller.
  const addresses = (gateway.status?.addresses ?? []).filter(({ type = 'IPAddress' }) =>
    ['IPAddress', 'Hostname'].includes(type),
  );
  const dnsRecords = toDnsRecords(addresses.map(({ value }) => value));
  const note = dnsRecords[0] ? null : `${subject} hasn't published an address yet.`;
  return { dnsRecords, note, certificate: unknown(`${subject} provides it.`) };
}

function withoutRecords(note: string): Status {
  return { dnsRecords: [], note, certificate: unknown(null) };
}

/** A host with a CNAME can have no other record. */
function toDnsRecords(addresses: readonly string[]): Status['dnsRecords'] {
  const alias = addresses.find((each) => isIP(each) === 0);
  if (alias !== undefined) return [{ type: 'CNAME', value: alias }];
  return addresses.map((value) => ({ type: isIPv6(value) ? 'AAAA' : 'A', value }));
}

async function readWorstCertificate(kube: KubeClient, namespace: string, ingress: Ingress) {
  const uses = listCertificateUses(ingress, Date.now());
  const all = await Promise.all(uses.map((use) => readCertificate(kube, namespace, use)));
  const [worst] = all.toSorted(
    (left, right) => certificateStates.indexOf(left.state) - certificateStates.indexOf(right.state),
  );
  return worst ?? unknown('The ingress controller uses its default certificate.');
}

async function readCertificate(kube: KubeClient, namespace: string, use: CertificateUse) {
  const scope = { namespace, deadlineMs };
  const key = { ...scope, name: use.secretName };
  const found = await findObject(kube, secrets, key).catch(ignoreFailure);
  const secret = found && toReferenced(found);
  const name = findIssuanceName({ ...use, secret }, Date.now());
  const readIssuance = createIssuanceReader(kube, scope, 'deployment');
  const facts = { ...use, secret, issuance: name ? await readIssuance(name) : undefined };

  const verdict = judgeCertificate(facts, Date.now());
  const issuerName = secret?.issuerName ? ` (${secret.issuerName})` : '';
  return {
    state: verdict.state,
    expiresAt: verdict.expiresAtMs === null ? null : new Date(verdict.expiresAtMs).toISOString(),
    message: describeServed(facts, verdict),
    issuer: secret?.certificate ? secret.certificate.issuer + issuerName : null,
  };
}

/** This is no warning, because an admin may have chosen the issuer. */
function describeOtherIssuer({ metadata }: Ingress, defaultIssuer: string | null): string | null {
  const issuer = metadata.annotations?.[issuerAnnotation];
  if (issuer === undefined || defaultIssuer === null || issuer === defaultIssuer) return null;
  const command = `kubectl annotate ingress ${metadata.name} -n ${metadata.namespace} --overwrite ${issuerAnnotation}=${defaultIssuer}`;
  return `This Ingress uses ${issuer}, but new ones use ${defaultIssuer}. An admin can move it with: ${command}`;
}

const unknown = (message: string | null) =>
  ({ state: 'unknown', expiresAt: null, message, issuer: null, issuerNote: null }) as const;

function ignoreFailure(error: unknown): undefined {
  if (!(error instanceof KubeError)) throw error;
}
