import { routeRoles, type TeamRole } from '@windlass/team-model';
import { Operation } from './types.ts';

const operationRoles: Readonly<Record<Operation, TeamRole>> = {
  SCALE: routeRoles.scaleDeployment,
  RESTART: routeRoles.restartDeployment,
  PAUSE: routeRoles.pauseDeployment,
  RESUME: routeRoles.resumeDeployment,
  ROLLBACK: routeRoles.rollbackDeployment,
  CREATE: routeRoles.createDeploymentRequest,
  UPDATE: routeRoles.updateDeploymentRequest,
  // It can apply any spec. A deletion or an adoption is replayed under its own name.
  REPLAY: routeRoles.putDeployment,
  DELETE: routeRoles.deleteDeployment,
  ADOPT: routeRoles.adoptDeployment,
  UNADOPT: routeRoles.unadoptDeployment,
};

/**
 * A replay needs the role of the original change, or a responder could repeat a failed deletion.
 *
 * @param original the operation before any replays; null if it isn't known
 */
export function getReplayRole(original: Operation | null): TeamRole {
  return operationRoles[original ?? Operation.Replay];
}
