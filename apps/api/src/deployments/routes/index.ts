/** The endpoints of deployments. To add one, see docs/internals/add-an-endpoint.md. */
import { adoptionRoutes } from './adoption.ts';
import { changeDeploymentRoutes } from './change.ts';
import { createDeploymentRoutes } from './create.ts';
import { observeDeploymentRoutes } from './observe.ts';
import { deploymentOperationRoutes } from './operations.ts';
import { readDeploymentRoutes } from './read.ts';
import { readRequestRoutes } from './read-requests.ts';
import { runRoutes } from './runs.ts';

export const deploymentRoutes = [
  createDeploymentRoutes,
  readRequestRoutes,
  changeDeploymentRoutes,
  readDeploymentRoutes,
  observeDeploymentRoutes,
  ...deploymentOperationRoutes,
  adoptionRoutes,
  runRoutes,
];
