/**
 * The properties of each operation. Code that treats several operations alike reads this table, so
 * a new operation declares its behaviour here. The command line bundles this file on its own, as
 * `@windlass/deployment-model/operations`, so keep its imports small.
 */
import { Operation } from './types.ts';

type OperationProperties = {
  /** It can be the first revision of a request. The request gets the type CREATE. */
  readonly isCreation: boolean;
  /** Windlass no longer manages the deployment afterwards. The request gets the type DELETE. */
  readonly isRemoval: boolean;
  /**
   * The worker makes the cluster match the revision's spec. The other operations only delete the
   * Deployment, or add or remove the labels and annotations of Windlass.
   */
  readonly appliesSpec: boolean;
  /** It operates the current version of the application, and never brings another one. */
  readonly keepsVersion: boolean;
  /** It starts new pods, whatever its spec contains. New pods read their Secrets again. */
  readonly alwaysStartsPods: boolean;
  /** Its result doesn't depend on the pods, so a client has no rollout to wait for. */
  readonly isDoneWhenApplied: boolean;
  /** It runs the release command first, if its spec needs that. See `needsReleaseCommand`. */
  readonly mayRunRelease: boolean;
  /** While it is queued, it stops the release command of an earlier revision. */
  readonly stopsRelease: boolean;
};

export const operationProperties: Readonly<Record<Operation, OperationProperties>> = {
  CREATE: {
    isCreation: true,
    isRemoval: false,
    appliesSpec: true,
    keepsVersion: false,
    alwaysStartsPods: true,
    isDoneWhenApplied: false,
    mayRunRelease: true,
    stopsRelease: false,
  },
  UPDATE: {
    isCreation: false,
    isRemoval: false,
    appliesSpec: true,
    keepsVersion: false,
    alwaysStartsPods: false,
    isDoneWhenApplied: false,
    mayRunRelease: true,
    stopsRelease: false,
  },
  SCALE: {
    isCreation: false,
    isRemoval: false,
    appliesSpec: true,
    keepsVersion: true,
    alwaysStartsPods: false,
    isDoneWhenApplied: false,
    mayRunRelease: true,
    stopsRelease: false,
  },
  RESTART: {
    isCreation: false,
    isRemoval: false,
    appliesSpec: true,
    keepsVersion: true,
    alwaysStartsPods: true,
    isDoneWhenApplied: false,
    mayRunRelease: true,
    stopsRelease: false,
  },
  PAUSE: {
    isCreation: false,
    isRemoval: false,
    appliesSpec: true,
    keepsVersion: true,
    alwaysStartsPods: false,
    isDoneWhenApplied: true,
    mayRunRelease: true,
    stopsRelease: false,
  },
  RESUME: {
    isCreation: false,
    isRemoval: false,
    appliesSpec: true,
    keepsVersion: true,
    alwaysStartsPods: false,
    isDoneWhenApplied: false,
    mayRunRelease: true,
    stopsRelease: false,
  },
  ROLLBACK: {
    isCreation: false,
    isRemoval: false,
    appliesSpec: true,
    keepsVersion: false,
    alwaysStartsPods: false,
    isDoneWhenApplied: false,
    mayRunRelease: false,
    stopsRelease: true,
  },
  REPLAY: {
    isCreation: false,
    isRemoval: false,
    appliesSpec: true,
    keepsVersion: false,
    alwaysStartsPods: false,
    isDoneWhenApplied: false,
    mayRunRelease: true,
    stopsRelease: false,
  },
  DELETE: {
    isCreation: false,
    isRemoval: true,
    appliesSpec: false,
    keepsVersion: false,
    alwaysStartsPods: false,
    isDoneWhenApplied: false,
    mayRunRelease: false,
    stopsRelease: true,
  },
  ADOPT: {
    isCreation: true,
    isRemoval: false,
    appliesSpec: false,
    keepsVersion: false,
    alwaysStartsPods: false,
    isDoneWhenApplied: true,
    mayRunRelease: false,
    stopsRelease: false,
  },
  UNADOPT: {
    isCreation: false,
    isRemoval: true,
    appliesSpec: false,
    keepsVersion: false,
    alwaysStartsPods: false,
    isDoneWhenApplied: true,
    mayRunRelease: false,
    stopsRelease: true,
  },
};

/** The operations that have a property, for example as the parameter of a query. */
export function listOperations(property: keyof OperationProperties): Operation[] {
  return Object.values(Operation).filter((operation) => operationProperties[operation][property]);
}
