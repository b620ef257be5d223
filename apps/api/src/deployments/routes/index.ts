/** The endpoints of deployments. To add one, see docs/howto/add-an-endpoint.md. */
import { adoptionRoutes } from './adoption.ts';
import { changeDeploymentRoutes } from './change.ts';
import { createRequestRoute } from './create.ts';
import { exportDeploymentRoute } from './export.ts';
import { observeDeploymentRoutes } from './observe.ts';
import { deploymentOperationRoutes } from './operations.ts';
import { putDeploymentRoute } from './put.ts';
import { readDeploymentRoutes } from './read.ts';
import { readRequestRoutes } from './read-requests.ts';

export const deploymentRoutes = [
  createRequestRoute,
  putDeploymentRoute,
  ...readRequestRoutes,
  ...changeDeploymentRoutes,
  ...readDeploymentRoutes,
  ...observeDeploymentRoutes,
  exportDeploymentRoute,
  ...deploymentOperationRoutes,
  ...adoptionRoutes,
];
