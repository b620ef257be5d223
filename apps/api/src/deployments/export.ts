/** Describes a deployment as it currently runs, in a form that PUT accepts. */

import { readRunningSpec } from '@windlass/deployment-cluster';
import {
  chooseExport,
  type DeploymentSpec,
  hasFiles,
  isDeleted,
  listOmissions,
  RequestStatus,
  restoreDatabases,
  type Warning,
} from '@windlass/deployment-model';
import type { RequestRecord } from '@windlass/deployment-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { clusterDeadlineMs, fromCluster, requireKube } from '../common/cluster/connection.ts';
import { type Caller, toScope } from '../common/http/caller.ts';
import { listSchemaProblems, type SpecValidator } from '../common/use-cases/spec-validator.ts';
import { readLiveDeployment } from './cluster.ts';
import { checkCreation } from './create.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { notFound } from './errors.ts';
import { requireRequest } from './find.ts';
import type { CreateBody, PutBody } from './schemas/request.ts';

type Export<Spec = DeploymentSpec> = {
  readonly spec: Spec;
  readonly warnings: readonly Warning[];
};

/** The body of a PUT that keeps it as it is. @throws `not-found`, also after its deletion */
export async function exportDeployment(
  deps: DeploymentDeps,
  caller: Caller,
  identifier: string,
  validateSpec: SpecValidator,
): Promise<Export<PutBody>> {
  const request = await requireRequest(deps.requests, toScope(caller), { identifier });
  if (isDeleted(request) && request.status === RequestStatus.Success)
    throw notFound({ identifier });
  // Still respond if the cluster is unreachable: that is when users need an export most.
  const found = await readExport(deps, request).catch((error: unknown): Export => {
    if (!(error instanceof WindlassError)) throw error;
    const message = `is the stored one, and may differ from what runs. ${error.message}`;
    return {
      spec: request.spec,
      warnings: [{ code: 'cluster-not-read', field: 'spec', message: message.replace(/\.$/, '') }],
    };
  });
  const { paused: _paused, restartedAt: _restartedAt, replicas, ...fields } = found.spec;
  const spec = fields.autoscale ? fields : { ...fields, replicas };
  const problems = validateSpec({ ...fields, replicas })
    ? await listRejections(deps, caller, { ...spec, identifier, namespace: request.namespace })
    : listSchemaProblems(validateSpec);
  const rejections = problems.map<Warning>(({ field, message }) => ({
    code: 'field-rejected',
    field,
    message: `would be rejected in a new deployment: it ${message}`,
  }));
  return { spec, warnings: [...found.warnings, ...rejections] };
}

/** @throws WindlassError if the Deployment can't be read */
async function readExport(deps: DeploymentDeps, request: RequestRecord): Promise<Export> {
  const { identifier, namespace, id: requestId } = request;
  // `kubectl rollout undo` can remove our annotations, so the UID counts too.
  const seen = await deps.requests.getDeployment({ userId: null }, identifier);
  const known = seen?.requestId === requestId ? seen : { identifier, namespace, requestId };
  const { names, live } = await readLiveDeployment(deps, known);
  if (live === null) throw new WindlassError('not-found', 'The Deployment is not in the cluster.');
  const options = { deadlineMs: clusterDeadlineMs };
  const isApplied = request.status === RequestStatus.Success;
  const newest = isApplied ? null : await deps.requests.getAwaited(request, request.revision);
  const applied = newest?.previousSpec ?? request.spec;
  const kube = requireKube(deps.kube);
  const running = await fromCluster(readRunningSpec(kube, names, live, options, applied));
  // The ConfigMap's name proves its contents, even if it is missing.
  const { files } = request.spec;
  const proven = files && hasFiles(live.spec?.template, files, names) && { files };
  // Otherwise, the warnings would read as if someone had used kubectl.
  const storedName = isApplied ? undefined : `revision ${request.revision}, which wasn't applied`;
  const found = { ...restoreDatabases(running, applied), ...proven };
  const { spec, warnings } = chooseExport(request.spec, found, storedName);
  return { spec, warnings: [...warnings, ...listOmissions(live, spec, names)] };
}

/** The policy violations that are only allowed because the deployment already has them. */
async function listRejections(
  deps: DeploymentDeps,
  caller: Caller,
  body: CreateBody,
): Promise<readonly FieldProblem[]> {
  const { rejection } = await checkCreation(deps, { caller }, body);
  const problems = rejection?.fields ?? [];
  // A viewer can't create anything here, so the other problems would mislead.
  return problems.some(({ field }) => field === 'namespace') ? [] : problems;
}
