/** Query and path parameters that several endpoints of deployments share. */
import { risks } from '@windlass/deployment-model';
import { Type } from 'typebox';
import { timeoutSecondsSchema } from '../../common/http/schemas/parameters.ts';
import { idempotencyKey, oneOf } from '../../common/http/schemas/primitives.ts';
import { identifierSchema } from './request.ts';

const waitProperties = {
  wait: Type.Optional(
    oneOf(
      'Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone.',
      ['applied', 'rollout'],
    ),
  ),
  timeoutSeconds: timeoutSecondsSchema,
};

const revisionSchema = Type.Integer({
  minimum: 1,
  maximum: Number.MAX_SAFE_INTEGER,
  description: 'With wait: the revision that your change has returned. Default: the newest one.',
});

export const waitQuery = Type.Object(
  { ...waitProperties, revision: Type.Optional(revisionSchema) },
  { additionalProperties: false },
);

const riskPattern = `(?:${risks.join('|')})`;

export const changeQuery = Type.Object(
  {
    ...waitProperties,
    acceptRisk: Type.Optional(
      Type.String({
        description:
          'For this revision only, turns refusals with the code `unsafe-change` into warnings: `all`, or risks separated by commas. outage: all ready pods stop for ones that cannot start. data-loss: an empty claim replaces a lost one. data-swap: a new, empty database or claim replaces one in use, or a rollback returns to another one. host-swap: other hosts replace all that are served. port-swap: a host moves to another port, although the old one still exists. wrong-port: the Service targets a port that the pods neither declare nor probe. broken-caller: a Service or port is removed that another deployment calls. In a team, it needs the role deployer.',
        maxLength: 100,
        pattern: `^(?:all|${riskPattern}(?:,${riskPattern})*)$`,
        'x-form': `all, or some of ${risks.join(', ')}, separated by commas`,
      }),
    ),
    dryRun: Type.Optional(
      oneOf('server: checks everything, including a dry run in the cluster, but changes nothing.', [
        'server',
      ]),
    ),
  },
  { additionalProperties: false },
);

const data = oneOf(
  'delete: also deletes the present and earlier `volumeClaims`, if unused. This also works after a deletion that kept them. It needs the role owner, also in a preview.',
  ['keep', 'delete'],
);
export const deleteQuery = Type.Object(
  { ...changeQuery.properties, data: Type.Optional(data) },
  { additionalProperties: false },
);

export const requestParams = Type.Object({
  id: idempotencyKey('The ID of a request, or the X-Request-ID that you sent.'),
});

export const deploymentParams = Type.Object({ id: identifierSchema });

export const deadLetterParams = Type.Object({
  id: Type.String({ format: 'uuid', description: 'ID of the dead letter.' }),
});
