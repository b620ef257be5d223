/** Reads a running Deployment, and checks whether the caller can adopt it. */
import { fail, ok, type Result, required } from '@windlass/base';
import { computePodHash, readRunningSpec } from '@windlass/deployment-cluster';
import type { Warning } from '@windlass/deployment-model';
import {
  type Adopted,
  type AdoptionRejection,
  checkAdoption,
  checkMetadata,
  type DeploymentSpec,
  findFilesName,
  listObjectNames,
  listOmissions,
  type Ownership,
  readOwnership,
  readPod,
} from '@windlass/deployment-model';
import type { CurrentRequest } from '@windlass/deployment-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { deployments, services } from '@windlass/kube';
import { isManaged } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import {
  clusterDeadlineMs,
  fromCluster,
  orNull,
  requireKube,
} from '../common/cluster/connection.ts';
import type { Caller } from '../common/http/caller.ts';
import { toPolicyError, violationProblem } from '../common/use-cases/errors.ts';
import { chooseNamespace } from '../common/use-cases/names.ts';
import { listSchemaProblems, type SpecValidator } from '../common/use-cases/spec-validator.ts';
import {
  buildNamespaceContext,
  createAdoptionAdmission,
} from '../tenancy/authorization/namespaces.ts';
import { requireAdmin } from '../tenancy/authorization/roles.ts';
import { findAdoptionWarning } from './adoption-warning.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { identifierTaken } from './errors.ts';
import { checkSize, classifyOwners } from './policy.ts';
import type { AdoptBody } from './schemas/adoption.ts';

export type AdoptInput = {
  readonly identifier: string;
  readonly body: AdoptBody;
  readonly validateSpec: SpecValidator;
};

export type Adoption = {
  readonly spec: DeploymentSpec;
  readonly adopted: Adopted;
  /** Whether the Deployment has the managed-by label of Windlass. */
  readonly isMarked: boolean;
  /** Only for a takeover: the user and the request that its annotations name. */
  readonly former: Ownership | null;
  /** Set if another tool may still manage the Deployment. */
  readonly warning: string | null;
  /** Fields that stay on the Deployment, but aren't in the spec. */
  readonly omissions: readonly Warning[];
};

/** @throws WindlassError if the Deployment doesn't exist, or the cluster isn't available */
export async function readAdoption(
  deps: DeploymentDeps,
  caller: Caller,
  { identifier, body, validateSpec }: AdoptInput,
): Promise<Result<Adoption, WindlassError>> {
  chooseNamespace(identifier, body.namespace);
  const ownName = shortName(identifier);
  const { namespace, name = ownName, container = null, from = null } = body;
  const takeover = body.installation !== undefined && {
    takeover: { installation: body.installation, identifier },
  };
  if (takeover) requireAdmin(caller, 'take over the deployments of an installation');
  const context = buildNamespaceContext(caller, namespace);
  // Check this first, so that the caller can't learn what runs in other namespaces.
  const outside = checkAdoptionNamespace(deps, caller, namespace);
  if (outside !== null) return fail(outside);
  const key = { namespace, name, deadlineMs: clusterDeadlineMs };
  const kube = requireKube(deps.kube);
  const live = await orNull(kube.get(deployments, key));
  const title = `Deployment ${namespace}/${name}`;
  if (live === null) throw new WindlassError('not-found', `The cluster has no ${title}.`);
  const installation = await deps.installation();
  const pod = readPod(live.spec?.template ?? {}, '');
  // A takeover recovers what Windlass has already managed.
  const excess = takeover ? null : checkSize(pod);
  if (excess !== null) return fail(excess);
  const owners = await deps.readDatabaseOwners(namespace, [...listObjectNames(pod), ownName]);
  const checked = checkAdoption(live, {
    identifier,
    container,
    from,
    installation,
    policy: deps.policy,
    databaseOwners: classifyOwners(caller.userId, owners),
    isAdmin: caller.role === 'admin',
    ...takeover,
  });
  if (!checked.ok) return fail(toError(checked.error, title));
  const { spec: podsSpec, ...found } = checked.value;
  const uid = required(live.metadata.uid, 'metadata.uid');
  const adopted = { ...found, name, uid, podHash: computePodHash(live) };
  const names = { identifier, adopted };
  const options = { deadlineMs: clusterDeadlineMs };
  // A Deployment that was unadopted still has its files.
  const isKnown = takeover || findFilesName(live.spec?.template) !== undefined;
  const own = isKnown ? await fromCluster(readRunningSpec(kube, names, live, options)) : podsSpec;
  // Without the opt-out, adding a Service would restart the pods.
  const spec = takeover
    ? own
    : { ...podsSpec, preStopSleep: false, ...(own.files && { files: own.files }) };
  // An invalid spec would block all later changes. Values that the pods already have are allowed.
  if (!validateSpec(podsSpec)) {
    const detail = `The ${title} has values that Windlass does not support. Change them with kubectl first.`;
    return fail(invalid(detail, listSchemaProblems(validateSpec)));
  }
  // Otherwise, a member could run another image with an identity that an admin gave to these pods.
  const privileges = caller.role === 'admin' ? [] : checkMetadata(spec, [], deps.policy);
  const rejection =
    toPolicyError(privileges.map(violationProblem)) ??
    deps.admission(spec, names, { ...context, databaseOwners: new Map(), present: [spec] }) ??
    // As for a creation, check the name that a Service added later would have.
    (owners.has(ownName) ? identifierTaken(null) : null);
  if (rejection !== null) return fail(rejection);
  const former = takeover ? readOwnership(live.metadata) : null;
  const warning = takeover ? null : await findAdoptionWarning(kube, live);
  const omissions = listOmissions(live, spec, names);
  return ok({ spec, adopted, isMarked: isManaged(live.metadata), former, warning, omissions });
}

/** After an unadoption, the deployment no longer counts towards a quota. Null if the caller can do this. */
export function checkUnadoption(
  deps: DeploymentDeps,
  caller: Caller,
  { namespace, adopted, isCounted }: CurrentRequest,
): WindlassError | null {
  const outside = checkAdoptionNamespace(deps, caller, namespace);
  if (outside !== null || adopted !== null || !isCounted || caller.role === 'admin') return outside;
  return new WindlassError(
    'forbidden',
    'Only admins can unadopt a deployment that Windlass has created, because it would no longer count towards the quota. Ask an admin.',
  );
}

/** Null if the caller can adopt and unadopt in this namespace. */
export function checkAdoptionNamespace(
  { policy }: DeploymentDeps,
  caller: Caller,
  namespace: string,
): WindlassError | null {
  return createAdoptionAdmission(policy)(caller, namespace);
}

/**
 * The ID of the request that wrote the identifier's Service. Null if this Deployment doesn't own
 * it.
 */
export async function readServiceRequest(
  deps: DeploymentDeps,
  { identifier, body }: AdoptInput,
  { uid }: Adopted,
): Promise<string | null> {
  const name = shortName(identifier);
  const key = { namespace: body.namespace, name, deadlineMs: clusterDeadlineMs };
  const service = await orNull(requireKube(deps.kube).get(services, key));
  if (!service?.metadata.ownerReferences?.some((owner) => owner.uid === uid)) return null;
  return readOwnership(service.metadata).requestId;
}

function toError(rejection: AdoptionRejection, title: string): WindlassError {
  switch (rejection.kind) {
    case 'conflict':
      return new WindlassError('conflict', `The ${title} ${rejection.message}`, {
        next: rejection.next ?? [],
      });
    case 'invalid':
      return invalid(`Specify a container of the ${title}.`, [rejection.problem]);
    case 'policy':
      return required(toPolicyError(rejection.violations.map(violationProblem)), 'a violation');
    default:
      return rejection satisfies never;
  }
}

function invalid(detail: string, fields: readonly FieldProblem[]): WindlassError {
  return new WindlassError('validation-failed', detail, { fields });
}
