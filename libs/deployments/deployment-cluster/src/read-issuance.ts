/**
 * Reads why cert-manager hasn't issued a certificate. Its Certificate only says that it is being
 * issued. The cause is in the CertificateRequest, or for an ACME issuer, in a Challenge.
 */
import type { Issuance } from '@windlass/deployment-model';
import { type KubeClient, KubeError, type Resource } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { indexByName, type ObjectsByName } from './list-namespace.ts';
import type { NamespaceScope } from './resources.ts';

type Condition = Readonly<
  Partial<Record<'type' | 'status' | 'reason' | 'message' | 'lastTransitionTime', string>>
>;

/** The fields that we read of the three kinds. */
type CertManagerObject = KubeObject & {
  readonly spec?: { readonly dnsNames?: readonly string[]; readonly dnsName?: string };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly revision?: number;
    readonly renewalTime?: string;
    readonly state?: string;
    readonly reason?: string;
  };
};

type Objects = ObjectsByName<CertManagerObject>;

/** A reason can quote a server's response. */
const reasonLengthMax = 500;

const certificates = toResource('cert-manager.io', 'Certificate');
const requests = toResource('cert-manager.io', 'CertificateRequest');
const challenges = toResource('acme.cert-manager.io', 'Challenge');

function toResource(group: string, kind: string): Resource<CertManagerObject> {
  return { group, version: 'v1', plural: `${kind.toLowerCase()}s`, kind, namespaced: true };
}

/** Takes the name of a Certificate. Undefined if it doesn't exist, or can't be read. */
export type IssuanceReader = (name: string) => Promise<Issuance | undefined>;

/** @param extent with `namespace`, any number of certificates costs at most one list of each kind */
export function createIssuanceReader(
  kube: Pick<KubeClient, 'listAll'>,
  scope: NamespaceScope,
  extent: 'deployment' | 'namespace',
): IssuanceReader {
  const lists = new Map<Resource, Promise<Objects>>();
  const listOnce = (resource: Resource<CertManagerObject>) =>
    lists.getOrInsertComputed(resource, () => listIfPossible(kube, resource, scope));
  const find = async (resource: Resource<CertManagerObject>, name: string) => {
    const one = { ...scope, fieldSelector: `metadata.name=${name}` };
    const list = extent === 'namespace' ? listOnce(resource) : listIfPossible(kube, resource, one);
    return (await list).get(name);
  };
  let reasonsByHost: ReadonlyMap<string, string> | undefined;

  return async (name) => {
    const certificate = await find(certificates, name);
    if (certificate === undefined) return undefined;
    const request = await find(requests, `${name}-${(certificate.status?.revision ?? 0) + 1}`);
    const unmet = findUnmet(request, 'Ready');
    if (unmet === undefined) return toIssuance(certificate, findFailure(certificate));
    reasonsByHost ??= indexReasons(await listOnce(challenges));
    // The challenge for a wildcard names its domain.
    const hosts = certificate.spec?.dnsNames?.map((host) => host.replace('*.', '')) ?? [];
    const [challenged] = hosts.flatMap((host) => reasonsByHost?.get(host) ?? []);
    return toIssuance(certificate, challenged ?? unmet.message);
  };
}

/** These kinds only explain a problem, so no failure here may hide it, or stop a change. */
async function listIfPossible(
  kube: Pick<KubeClient, 'listAll'>,
  resource: Resource<CertManagerObject>,
  options: NamespaceScope,
): Promise<Objects> {
  try {
    return indexByName((await kube.listAll(resource, options)).items);
  } catch (error) {
    if (!(error instanceof KubeError) || options.signal?.aborted) throw error;
    return new Map();
  }
}

function indexReasons(allChallenges: Objects): ReadonlyMap<string, string> {
  const reasons = new Map<string, string>();
  for (const { spec, status } of allChallenges.values()) {
    const isOpen = status?.state !== 'valid';
    if (isOpen && spec?.dnsName && status?.reason) reasons.set(spec.dnsName, status.reason);
  }
  return reasons;
}

/** With server-side apply, cert-manager also leaves Issuing false after a success. */
function findFailure(certificate: CertManagerObject): string | undefined {
  const issuing = findUnmet(certificate, 'Issuing');
  const hasFailed = issuing !== undefined && issuing.reason !== 'Issued';
  return hasFailed ? issuing.message : findUnmet(certificate, 'Ready')?.message;
}

function findUnmet(object: CertManagerObject | undefined, type: string): Condition | undefined {
  return object?.status?.conditions?.find((each) => each.type === type && each.status === 'False');
}

function toIssuance(certificate: CertManagerObject, reason = ''): Issuance {
  // In our messages, backticks mark the commands that we suggest.
  const line = reason.replaceAll(/[\s`]+/g, ' ').slice(0, reasonLengthMax);
  return {
    reason: line.replace(/[ .:]+$/, '') || null,
    notReadySinceMs: parseTime(findUnmet(certificate, 'Ready')?.lastTransitionTime),
    renewalAtMs: parseTime(certificate.status?.renewalTime),
  };
}

function parseTime(text: string | undefined): number | null {
  return text ? Date.parse(text) : null;
}
