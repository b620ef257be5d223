/** The rules for an Ingress that depend on other namespaces. All teams share one ingress controller. */

import { type DeploymentSpec, listAddresses } from '@windlass/deployment-model';
import { lockAndCheckHost } from '@windlass/deployment-store';
import type { WindlassError } from '@windlass/errors';
import { findObject, isDenied, secrets } from '@windlass/kube';
import { type Transaction } from '@windlass/postgres';
import { isInScope, shortName } from '@windlass/team-model';
import { readPreviewNames } from '@windlass/team-store';
import { clusterFailure, lockedDeadlineMs } from '../common/cluster/connection.ts';
import { type Caller, toReadScope } from '../common/http/caller.ts';
import { toPolicyError, violationProblem } from '../common/use-cases/errors.ts';
import {
  certificateFromName,
  findCertificateProblem,
  listRivals,
  overlaps,
  toPreviewHost,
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

/** Another namespace that has a host, with its preview and the deployment that uses the host. */
type Holder = {
  readonly namespace: string;
  readonly preview?: string | undefined;
  readonly identifier?: string;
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
  const previewHost = await findPreviewHost(tx, proposal);
  const had = listAddresses(before?.ingress).map(({ address }) => address);
  for (const { field, host, address } of listAddresses(spec.ingress)) {
    // The exact host is an admin's decision, for example to deploy the identity provider here.
    const isListed = caller.teams.find(namespace)?.hosts.includes(host) && caller.role === 'admin';
    if (!isListed && deps.reservedHosts.some((each) => overlaps(each, host)))
      problems.push({ field, message: `must not be ${host}, which is reserved` });
    else if (previewHost !== null && !isOfPreview(host, previewHost))
      problems.push({ field, message: describePreviewHosts(previewHost) });
    else if (!had.includes(address))
      problems.push({ field, message: await findHolderProblem(tx, proposal, host) });
  }
  const rule = 'Ingress Hosts';
  return toPolicyError(
    problems.flatMap(({ field, message }) =>
      message ? violationProblem({ rule, field, message }) : [],
    ),
  );
}

/**
 * The own host of the preview that the namespace is lent to, or null. The namespace decides, and not
 * the caller, because one request can replay the dead letters of several previews.
 */
async function findPreviewHost(tx: Transaction, { caller, namespace }: Proposal) {
  const own = caller.teams.find(namespace);
  if (!own?.pool) return null;
  const name = (await readPreviewNames(tx, [namespace])).get(namespace);
  return name === undefined ? null : toPreviewHost(own, name);
}

/** The policy has already checked that the host matches the pool's wildcard. */
function isOfPreview(host: string, previewHost: string): boolean {
  return host === previewHost || host.endsWith(`-${previewHost}`);
}

function describePreviewHosts(previewHost: string): string {
  return `must be \${HOST} or *-\${HOST}, which are ${previewHost} and *-${previewHost} in this preview`;
}

/** Null if no other namespace has the host. Only names a preview that the caller can see. */
async function findHolderProblem(tx: Transaction, proposal: Proposal, host: string) {
  const holder = await findHolder(tx, proposal, host);
  if (holder === null) return null;
  const { namespace, preview, identifier } = holder;
  const { caller } = proposal;
  const scope = caller.unconfinedScope ?? toReadScope(caller);
  const isVisible = isInScope(scope, { namespace, userId: null });
  const start = `must not be ${host}, which belongs to`;
  if (preview === undefined || !isVisible) return `${start} another namespace`;
  const deployment = identifier === undefined ? '' : `the deployment ${shortName(identifier)} of `;
  return `${start} ${deployment}the preview ${preview} in ${namespace}`;
}

/**
 * A host below a wildcard belongs to the namespace that lists it, to the preview of that name, or
 * else to the first namespace that uses it.
 */
async function findHolder(
  tx: Transaction,
  { caller, namespace }: Proposal,
  host: string,
): Promise<Holder | null> {
  const rivals = listRivals(caller, namespace, host);
  if (rivals.length === 0) return null;
  const listing = rivals.find(({ hosts }) => hosts.includes(host));
  if (listing !== undefined) return { namespace: listing.namespace };
  const namespaces = rivals.map((each) => each.namespace);
  const previews = await readPreviewNames(tx, namespaces);
  const [firstLabel] = host.split('.');
  for (const [lent, preview] of previews) {
    if (preview === firstLabel) return { namespace: lent, preview };
  }
  const user = await lockAndCheckHost(tx, namespaces, host);
  return user && { ...user, preview: previews.get(user.namespace) };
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
