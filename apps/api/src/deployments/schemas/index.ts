/** The named schemas that the endpoints of deployments refer to. */
import { clusterSchemas } from '../../common/cluster/schemas.ts';
import { ingressStatusSchema } from '../ingress-status.ts';
import { adoptBodySchema, unknownObjectListSchema } from './adoption.ts';
import { deadLetterSchemas } from './dead-letter.ts';
import { deploymentSchemas } from './deployment.ts';
import { dryRunSchema } from './dry-run.ts';
import { podSchemas } from './pod.ts';
import { requestSchemas } from './request.ts';
import { runSchemas } from './run.ts';
import { deploymentSpecSchema } from './spec.ts';

export const schemasOfDeployments = [
  deploymentSpecSchema,
  ...requestSchemas,
  adoptBodySchema,
  unknownObjectListSchema,
  ...deploymentSchemas,
  ...clusterSchemas,
  ingressStatusSchema,
  dryRunSchema,
  ...deadLetterSchemas,
  ...podSchemas,
  ...runSchemas,
];
