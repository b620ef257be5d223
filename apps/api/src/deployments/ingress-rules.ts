/** The rules for an Ingress that depend on other namespaces. All teams share one ingress controller. */
import { shortName } from '@windlass/base';
import { type DeploymentSpec, listAddresses } from '@windlass/deployment-model';
import { lockAndCheckHost } from '@windlass/deployment-store';
import type { WindlassError } from '@windlass/errors';
import { findObject, isDenied, secrets } from '@windlass/kube';
import { hasPreview, type Transaction } from '@windlass/postgres';
import { clusterFailure, lockedDeadlineMs } from '../common/cluster/connection.ts';
import type { Caller } from '../common/http/caller.ts';
import { toPolicyError, violationProblem } from '../common/use-cases/errors.ts';
import {
  certificateFromName,
  findCertificateProblem,
  listRivals,
  overlaps,
} from '../tenancy/teams/hosts.ts';
import type { DeploymentDeps } from './dependencies.ts';

/** A new spec. `before` is null for a new deployment. */
type Proposal = {
  readonly caller: Caller;
  readonly identifier: string;
  readonly namespace: string;
  readonly spec: DeploymentSpec;
  readonly before: DeploymentSpec | null;
};

/** Null if it is allowed. Add the revision in the same transaction. */
export async function checkIngress(
  deps: DeploymentDeps,
  tx: Transaction,
  proposal: Proposal,
): Promise<WindlassError | null> {
  const { caller, namespace, spec, before } = proposal;
  if (spec.ingress === undefined) return null;
  const problems = [
    { field: 'ingress', message: before?.ingress ? null : findBackendProblem(proposal) },
    { field: 'ingress.tlsSecret', message: await findAttachmentProblem(deps, proposal) },
  ];
  const had = listAddresses(before?.ingress).map(({ address }) => address);
  for (const { field, host, address } of listAddresses(spec.ingress)) {
    // The exact host is an admin's decision, for example to deploy the identity provider here.
    const isListed = caller.teams.find(namespace)?.hosts.includes(host) && caller.role === 'admin';
    if (!isListed && deps.reservedHosts.some((each) => overlaps(each, host)))
      problems.push({ field, message: `must not be ${host}, which is reserved` });
    else if (!had.includes(address) && (await isTaken(tx, proposal, host)))
      problems.push({ field, message: `must not be ${host}, which belongs to another namespace` });
  }
  const rule = 'Ingress Hosts';
  return toPolicyError(
    problems.flatMap(({ field, message }) =>
      message ? violationProblem({ rule, field, message }) : [],
    ),
  );
}

/**
 * A host below a wildcard belongs to the namespace that lists it, to the preview of that name, or
 * else to the first namespace that uses it.
 */
async function isTaken(tx: Transaction, { caller, namespace }: Proposal, host: string) {
  const rivals = listRivals(caller, namespace, host);
  if (rivals.length === 0) return false;
  if (rivals.some(({ hosts }) => hosts.includes(host))) return true;
  const inPools = rivals.filter(({ pool }) => pool !== null).map((each) => each.namespace);
  const [firstLabel = ''] = host.split('.');
  if (inPools.length > 0 && (await hasPreview(tx, inPools, firstLabel))) return true;
  const namespaces = rivals.map((each) => each.namespace);
  const { isUsed } = await lockAndCheckHost(tx, namespaces, host);
  return isUsed;
}

const normalize = (name: string) => name.replaceAll(/-+/g, '-');

/** Traefik and ingress-nginx name a backend NAMESPACE-SERVICE-PORT, and merge those with one name. */
function findBackendProblem({ caller, identifier, namespace }: Proposal): string | null {
  const backend = normalize(`${namespace}-${shortName(identifier)}`);
  const other = caller.teams.all.find(
    (each) => each.length > namespace.length && backend.startsWith(normalize(`${each}-`)),
  );
  if (other === undefined) return null;
  return `needs a deployment with another name, because an ingress controller can't tell ${backend} from a Service in the namespace ${other}`;
}

/** Each upload is checked too, but its hosts may have gone to others since then. */
async function findAttachmentProblem(
  { kube, reservedHosts }: DeploymentDeps,
  { caller, namespace, spec, before }: Proposal,
) {
  const name = spec.ingress?.tlsSecret;
  if (kube === null || name === undefined || name === before?.ingress?.tlsSecret) return null;
  const key = { namespace, name, deadlineMs: lockedDeadlineMs };
  const secret = await findObject(kube, secrets, key).catch((error: unknown) => {
    // Without this permission, members can't upload either.
    if (!isDenied(error)) throw clusterFailure(error);
  });
  if (secret?.metadata.annotations?.[certificateFromName] !== 'user') return null;
  return findCertificateProblem(caller, namespace, reservedHosts, secret.data);
}
