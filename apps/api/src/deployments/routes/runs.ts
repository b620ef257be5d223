/** Starts, lists and stops runs. Read next: ../runs.ts. */
import { newUuid } from '@windlass/base';
import { Type } from 'typebox';
import { clusterRateLimit } from '../../common/cluster/connection.ts';
import type { ApiServer } from '../../common/http/api-server.ts';
import { parseIdempotencyKey } from '../../common/http/parse-command.ts';
import { createHeaders, emptyBody } from '../../common/http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../common/http/schemas/responses.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { findRunContext, presentRun, readRuns, startRun, stopRun } from '../runs.ts';
import { deploymentParams } from '../schemas/parameters.ts';
import { runBody, runNameSchema } from '../schemas/run.ts';

const url = '/api/v1/deployments/:id/runs';
const closed = { additionalProperties: false };
const problems = problemResponses('not-found', 'conflict', 'refused-by-kubernetes');

export function runRoutes(server: ApiServer, deps: DeploymentDeps): void {
  server.get(url, {
    config: {
      action: 'run.list',
      role: 'reader',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      params: deploymentParams,
      operationId: 'listRuns',
      summary: 'List the releases, one-off commands and job runs of a deployment, newest first',
      querystring: Type.Object({ name: Type.Optional(runNameSchema) }, closed),
      response: { 200: jsonResponse('The runs.', 'RunList'), ...problems },
    },
    handler: async ({ caller, target, query }) => {
      const runs = await readRuns(await findRunContext(deps, caller, target.name), query.name);
      return { items: runs.map(presentRun), nextCursor: null };
    },
  });
  server.post(url, {
    config: {
      action: 'run.start',
      role: 'deployer',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'while-open',
      rateLimit: clusterRateLimit,
    },
    schema: {
      params: deploymentParams,
      operationId: 'startRun',
      summary: 'Run a command, or one of the jobs, in a new pod of a deployment',
      headers: createHeaders,
      body: runBody,
      response: {
        200: jsonResponse('The run that this request ID has already started.', 'Run'),
        202: jsonResponse('The new run.', 'Run'),
        ...problemResponses(
          'not-found',
          'conflict',
          'refused-by-kubernetes',
          'deletion-in-progress',
          'policy-violation',
          'idempotency-payload-mismatch',
        ),
      },
    },
    handler: async ({ caller, target, headers, body }, reply) => {
      const key = parseIdempotencyKey(headers) ?? newUuid();
      const context = await findRunContext(deps, caller, target.name);
      const { run, isNew } = await startRun(context, key, body);
      return reply.code(isNew ? 202 : 200).send(run);
    },
  });
  server.post(`${url}/:name/stop`, {
    config: {
      action: 'run.stop',
      role: 'responder',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'while-open',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'stopRun',
      summary: "Stop a run that hasn't finished, and delete its pod and log",
      params: Type.Object({ ...deploymentParams.properties, name: runNameSchema }),
      headers: createHeaders,
      body: emptyBody,
      response: {
        200: jsonResponse('The run. It is `active` until its pod ends.', 'Run'),
        ...problems,
      },
    },
    handler: async ({ caller, target, params }) =>
      stopRun(await findRunContext(deps, caller, target.name), params.name),
  });
}
