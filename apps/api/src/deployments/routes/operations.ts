/** Operations on a deployment: POST /api/v1/deployments/:id/<operation>. */
import { assert, fail, ok } from '@windlass/base';
import {
  type DeploymentSpec,
  Operation,
  operationChange,
  type SpecChange,
} from '@windlass/deployment-model';
import { type TUnsafe, Type } from 'typebox';
import type { ApiServer } from '../../http/api-server.ts';
import { changeHeaders, emptyBody } from '../../http/schemas/parameters.ts';
import { type Change, carryOutChange } from '../change.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { changeQuery, deploymentParams } from '../schemas/parameters.ts';
import { changeResponses } from '../schemas/responses.ts';
import { replicasSchema } from '../schemas/spec.ts';

export const deploymentOperationRoutes = [
  scaleDeploymentRoute,
  restartDeploymentRoute,
  pauseDeploymentRoute,
  resumeDeploymentRoute,
  rollbackDeploymentRoute,
];

const scaleBody = Type.Unsafe<{ replicas: number }>(
  Type.Object(
    { replicas: replicasSchema },
    { additionalProperties: false, examples: [{ replicas: 3 }] },
  ),
);

function scaleDeploymentRoute(server: ApiServer, deps: DeploymentDeps): void {
  addOperation(server, deps, {
    operation: Operation.Scale,
    summary: 'Set the number of replicas',
    body: scaleBody,
    change: (body) => ({
      body,
      plan: toPlan((spec) => operationChange('SCALE', spec, body)),
    }),
  });
}

function restartDeploymentRoute(server: ApiServer, deps: DeploymentDeps): void {
  addOperation(server, deps, {
    operation: Operation.Restart,
    summary: 'Restart the pods',
    description: 'Replaces all pods with new ones, according to the strategy.',
    body: emptyBody,
    change: () => {
      const nowMs = deps.nowMs();
      return { plan: toPlan((spec) => operationChange('RESTART', spec, { nowMs })) };
    },
  });
}

function pauseDeploymentRoute(server: ApiServer, deps: DeploymentDeps): void {
  addOperation(server, deps, {
    operation: Operation.Pause,
    summary: 'Pause the rollout',
    description:
      'Changes are still accepted, but pods are not replaced until you resume the rollout.',
    body: emptyBody,
    change: () => ({ plan: toPlan((spec) => operationChange('PAUSE', spec)) }),
  });
}

function resumeDeploymentRoute(server: ApiServer, deps: DeploymentDeps): void {
  addOperation(server, deps, {
    operation: Operation.Resume,
    summary: 'Resume the rollout',
    body: emptyBody,
    change: () => ({ plan: toPlan((spec) => operationChange('RESUME', spec)) }),
  });
}

const rollbackBody = Type.Unsafe<{ revision?: number } | null>({
  type: ['object', 'null'],
  additionalProperties: false,
  properties: {
    revision: {
      type: 'integer',
      minimum: 1,
      maximum: 1_000_000_000,
      description: 'The revision to restore.',
    },
  },
  examples: [{ revision: 3 }],
});

function rollbackDeploymentRoute(server: ApiServer, deps: DeploymentDeps): void {
  addOperation(server, deps, {
    operation: Operation.Rollback,
    summary: 'Roll back to an earlier revision',
    description:
      'Restores the spec of an earlier revision. Without a revision in the body, it only restores the pods: those of the last version that ran with ready pods, or of the one before if that version is running now. A second rollback in a row changes nothing. The number of replicas does not change, and a paused rollout stays paused.',
    body: rollbackBody,
    change: (body) => ({
      body,
      rollbackTo: body?.revision ?? null,
      secretsIn: (rollbackSpec) => rollbackSpec ?? {},
      plan: (current, rollbackSpec, admit) => {
        assert(rollbackSpec !== null, 'the store gives the spec to go back to');
        const podsOnly = body?.revision === undefined;
        const change = operationChange('ROLLBACK', current.spec, { spec: rollbackSpec, podsOnly });
        // The policy may have changed since that revision.
        const rejection = admit(change);
        return rejection === null ? ok(change) : fail(rejection);
      },
    }),
  });
}

/** For operations that need no permission, unless they create the Deployment with its whole spec. */
function toPlan(operate: (spec: DeploymentSpec) => SpecChange): Change['plan'] {
  return (current, _rollbackSpec, admit) => {
    const change = operate(current.spec);
    const rejection = current.isDeployed ? null : admit(change);
    return rejection === null ? ok(change) : fail(rejection);
  };
}

/** The type that Fastify gives a body. */
type ValidatedBody<Body> = [Body] extends [undefined] ? unknown : Body;

type OperationRoute<Body> = {
  readonly operation: Extract<Operation, 'SCALE' | 'RESTART' | 'PAUSE' | 'RESUME' | 'ROLLBACK'>;
  readonly summary: string;
  readonly description?: string;
  readonly body: TUnsafe<Body>;
  /** The change that a call makes. Missing fields are null. */
  readonly change: (
    body: ValidatedBody<Body>,
  ) => Pick<Change, 'plan'> & Partial<Pick<Change, 'body' | 'rollbackTo' | 'secretsIn'>>;
};

/** The name of the operation is used in the path, the audit trail and the operationId. */
function addOperation<Body>(
  server: ApiServer,
  deps: DeploymentDeps,
  { operation, summary, description, body, change }: OperationRoute<Body>,
): void {
  const verb = operation.toLowerCase();
  server.route({
    method: 'POST',
    url: `/api/v1/deployments/:id/${verb}`,
    config: { action: `deployment.${verb}` },
    schema: {
      operationId: `${verb}Deployment`,
      summary,
      ...(description === undefined ? {} : { description }),
      tags: ['operations'],
      params: deploymentParams,
      querystring: changeQuery,
      headers: changeHeaders,
      body,
      response: changeResponses,
    },
    handler: (request, reply) =>
      carryOutChange(deps, request, reply, request.query, {
        target: { identifier: request.params.id },
        operation,
        body: null,
        rollbackTo: null,
        ...change(request.body),
      }),
  });
}
