/** POST /api/v1/deployments/:id/scale, /restart, /pause, /resume and /rollback */

import { Operation } from '@windlass/deployment-model';
import { acceptRiskRole } from '@windlass/team-model';
import { type TUnsafe, Type } from 'typebox';
import type { ApiServer } from '../../common/http/api-server.ts';
import { parseCommand } from '../../common/http/parse-command.ts';
import { changeHeaders, emptyBody } from '../../common/http/schemas/parameters.ts';
import type { FurtherRole } from '../../tenancy/authorization/declaration.ts';
import { type Change, changeDeployment } from '../change.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { changeQuery, deploymentParams } from '../schemas/parameters.ts';
import { changeResponses } from '../schemas/responses.ts';
import { replicasSchema } from '../schemas/spec.ts';
import { sendResult } from './respond.ts';

const scaleBody = Type.Unsafe<{ replicas: number }>(
  Type.Object(
    { replicas: replicasSchema },
    { additionalProperties: false, examples: [{ replicas: 3 }] },
  ),
);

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

export const deploymentOperationRoutes = [
  createOperationRoute({
    operation: Operation.Scale,
    summary: 'Set the number of replicas',
    body: scaleBody,
    toChange: (body) => ({ operation: Operation.Scale, body }),
  }),
  createOperationRoute({
    operation: Operation.Restart,
    summary: 'Restart the pods',
    description: 'Replaces all pods with new ones, according to the strategy.',
    body: emptyBody,
    toChange: () => ({ operation: Operation.Restart }),
  }),
  createOperationRoute({
    operation: Operation.Pause,
    summary: 'Pause the rollout',
    description:
      'Changes are still accepted, but pods are not replaced until you resume the rollout.',
    body: emptyBody,
    toChange: () => ({ operation: Operation.Pause }),
  }),
  createOperationRoute({
    operation: Operation.Resume,
    summary: 'Resume the rollout',
    body: emptyBody,
    toChange: () => ({ operation: Operation.Resume }),
  }),
  createOperationRoute({
    operation: Operation.Rollback,
    summary: 'Roll back to an earlier revision',
    description:
      'Restores the spec of an earlier revision. Without a revision in the body, it only restores the pods: those of the last version that ran with ready pods, or of the one before if that version is running now. It is rejected (409) if the current pods were healthy, and a secret, the Service or the Ingress has changed since. A second rollback in a row changes nothing. The number of replicas only goes back if a volume or a disruption budget determines it. A paused rollout stays paused. A rollback runs no release and restores no data: `dataWarning` names the releases that it goes back past. A revision that was never applied needs a deployer.',
    body: rollbackBody,
    toChange: (body) => ({ operation: Operation.Rollback, body }),
  }),
];

function needsDeployerToAcceptRisk(request: {
  readonly query: { readonly acceptRisk?: string };
}): FurtherRole | null {
  return request.query.acceptRisk === undefined ? null : { role: acceptRiskRole };
}

/** The type that Fastify gives a body. */
type ValidatedBody<Body> = [Body] extends [undefined] ? unknown : Body;

type OperationRoute<Body> = {
  readonly operation: Change['operation'];
  readonly summary: string;
  readonly description?: string;
  readonly body: TUnsafe<Body>;
  readonly toChange: (body: ValidatedBody<Body>) => Change;
};

/** The name of the operation is used in the path, the audit trail and the operationId. */
function createOperationRoute<Body>(route: OperationRoute<Body>) {
  const { operation, summary, description, body, toChange } = route;
  const verb = operation.toLowerCase();
  return (server: ApiServer, deps: DeploymentDeps): void => {
    server.post(`/api/v1/deployments/:id/${verb}`, {
      config: {
        action: `deployment.${verb}`,
        // A deployer, if it would deploy a revision that was never applied: ../unapplied-spec.ts.
        role: 'responder',
        furtherRole: needsDeployerToAcceptRisk,
        target: { kind: 'deployment', name: 'path.id' },
        previews: 'while-open',
      },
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
      handler: async (request, reply) => {
        const command = parseCommand(request, reply);
        const target = { identifier: request.target.name };
        const change = toChange(request.body);
        return sendResult(reply, await changeDeployment(deps, command, target, change));
      },
    });
  };
}
