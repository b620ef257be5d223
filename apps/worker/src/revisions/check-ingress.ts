/** Checks the host and the certificate of a revision's Ingress, just before it is written. */

import type { DeploymentState } from '@windlass/deployment-cluster';
import { checkHost, operationProperties, type PlannedCall } from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import { findObject, isDenied, type KubeClient, secrets } from '@windlass/kube';
import type { Ingress } from '@windlass/kube-model';
import type { TeamStore } from '@windlass/postgres';
import { type AttemptOutcome, FailureCode, toPermanent } from './outcome.ts';

export type IngressCheckDeps = {
  readonly kube: KubeClient;
  readonly signal: AbortSignal;
  readonly teams: Pick<TeamStore, 'listNamespaces'>;
};

/** Null if the calls may be sent. */
export async function checkIngress(
  deps: IngressCheckDeps,
  lease: LeasedRevision,
  state: DeploymentState,
  calls: readonly PlannedCall[],
): Promise<AttemptOutcome | null> {
  const lostHost = await checkLostHost(deps, lease, state, calls);
  if (lostHost !== null) return lostHost;
  return checkCertificate(deps, lease);
}

/**
 * The team may have lost the host while the change was queued. Also, the API lets a deployment keep
 * its current host, but can't know whether the Ingress still has that host.
 */
async function checkLostHost(
  { teams }: IngressCheckDeps,
  { namespace, spec }: LeasedRevision,
  { dependents }: DeploymentState,
  calls: readonly PlannedCall[],
): Promise<AttemptOutcome | null> {
  if (spec.ingress === undefined || !setsIngressAddress(calls)) return null;
  const namespaces = await teams.listNamespaces();
  const assigned = namespaces.find((each) => each.namespace === namespace);
  if (assigned === undefined) return null;

  const team = { isOpen: true, hosts: assigned.hosts };
  const present = listAddresses(dependents.Ingress?.[0]);
  const [violation] = checkHost(spec, { namespace, team, present });
  if (violation === undefined) return null;
  const message = `The Ingress is no longer allowed: ${violation.field} ${violation.message}.`;
  return toPermanent(FailureCode.PolicyViolation, message);
}

/** Whether the calls create the Ingress, or change more than its metadata. */
function setsIngressAddress(calls: readonly PlannedCall[]): boolean {
  const call = calls.find(({ kind }) => kind === 'Ingress');
  if (call?.verb === 'patch') return 'spec' in call.patch;
  return call?.verb === 'create';
}

/** The hosts and paths that the live Ingress serves, each in the form of a spec. */
function listAddresses(live: Ingress | undefined) {
  const rules = live?.spec?.rules ?? [];
  return rules.flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map(({ path = '/' }) => ({ ingress: { host, path } })),
  );
}

/**
 * With a misspelt `tlsSecret`, the ingress controller would serve its default certificate. The
 * check is skipped if the worker may not read Secrets (`rbac.secrets`).
 */
async function checkCertificate(
  { kube, signal }: IngressCheckDeps,
  { namespace, operation, spec, applied }: LeasedRevision,
): Promise<AttemptOutcome | null> {
  const name = spec.ingress?.tlsSecret;
  if (name === undefined || !operationProperties[operation].appliesSpec) return null;
  const isUnchanged = name === applied?.spec.ingress?.tlsSecret;
  if (isUnchanged) return null;
  try {
    const secret = await findObject(kube, secrets, { namespace, name, signal });
    const certificate = secret?.data?.['tls.crt'] ?? '';
    if (certificate !== '') return null;
  } catch (error) {
    if (isDenied(error)) return null;
    throw error;
  }
  const message = `ingress.tlsSecret must name a secret with a certificate in tls.crt, not ${name}.`;
  return toPermanent(FailureCode.ObjectMissing, message);
}
