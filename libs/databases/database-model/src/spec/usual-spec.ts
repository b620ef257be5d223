import type { DatabaseSpec } from './types.ts';

/** The defaults for a new database. */
export const defaultSpec: DatabaseSpec = {
  version: null,
  replicas: 1,
  cpu: '500m',
  memory: '1Gi',
  storage: '10Gi',
  storageClass: null,
  config: {},
  halted: false,
  backupSchedule: null,
  restoredFrom: null,
};
