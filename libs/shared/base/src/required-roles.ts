/**
 * The lowest role for each request. The API enforces these tables, and the console and the command
 * line use them to explain what a member can't do. Read next: docs/reference/teams.md.
 */
import type { TeamRole } from './team-roles.ts';

/** none: it shows nothing of a team. viewer: only for global viewers and admins. */
export type RouteRole = TeamRole | 'none' | 'viewer';

/** By `operationId`. Invariant: the keys are exactly the operations of the OpenAPI document. */
export const routeRoles = {
  getLoginMethod: 'none',
  ping: 'none',
  getMe: 'none',
  listEngines: 'none',

  streamEvents: 'reader',
  listAudit: 'reader',
  getDeployment: 'reader',
  listDeploymentRequests: 'reader',
  getDeploymentRequest: 'reader',
  listDeployments: 'reader',
  listDeploymentRevisions: 'reader',
  listDeploymentPods: 'reader',
  getDeploymentGraphs: 'reader',
  getDeploymentIngress: 'reader',
  getDeploymentLogs: 'reader',
  listDeploymentEvents: 'reader',
  exportDeployment: 'reader',
  listRuns: 'reader',
  listDeadLetters: 'reader',
  getDeadLetter: 'reader',
  listDatabases: 'reader',
  getDatabase: 'reader',
  listDatabaseOperations: 'reader',
  getOperation: 'reader',
  getDatabaseConnection: 'reader',
  listDatabasePods: 'reader',
  getDatabaseGraphs: 'reader',
  listDatabaseEvents: 'reader',
  getDatabaseLogs: 'reader',
  listDatabaseBackups: 'reader',
  getDatabaseDrift: 'reader',
  listSecrets: 'reader',
  listPreviews: 'reader',
  listLocks: 'reader',
  getOverview: 'reader',
  explain: 'reader',

  scaleDeployment: 'responder',
  restartDeployment: 'responder',
  pauseDeployment: 'responder',
  resumeDeployment: 'responder',
  rollbackDeployment: 'responder',
  stopRun: 'responder',
  replayDeadLetter: 'responder',
  replayDeadLetters: 'responder',
  startDatabaseOperation: 'responder',
  cancelOperation: 'responder',
  retryOperation: 'responder',
  forceReleaseLock: 'responder',

  createDeploymentRequest: 'deployer',
  putDeployment: 'deployer',
  updateDeploymentRequest: 'deployer',
  startRun: 'deployer',
  dropDeadLetter: 'deployer',
  createDatabase: 'deployer',
  putDatabase: 'deployer',
  changeDatabase: 'deployer',
  verifyDatabase: 'deployer',
  getReadOnlyCredentials: 'deployer',
  openReadOnlyTunnel: 'deployer',
  patchSecret: 'deployer',
  openPreview: 'deployer',
  closePreview: 'deployer',

  deleteDeployment: 'owner',
  deleteDeploymentRequest: 'owner',
  adoptDeployment: 'owner',
  unadoptDeployment: 'owner',
  execInDeployment: 'owner',
  openDeploymentTunnel: 'owner',
  deleteDatabase: 'owner',
  adoptDatabase: 'owner',
  unadoptDatabase: 'owner',
  getDatabaseCredentials: 'owner',
  openDatabaseTunnel: 'owner',
  deleteSecret: 'owner',

  getStreams: 'viewer',
  getLockCluster: 'viewer',
  listUnknownObjects: 'viewer',
} as const satisfies Record<string, RouteRole>;

/** To start or retry an operation on a database, by its type. */
export const databaseOperationRoles = {
  restart: 'responder',
  resume: 'responder',
  backup: 'responder',
  grow: 'responder',
  resize: 'responder',
  create: 'deployer',
  recreate: 'deployer',
  scale: 'deployer',
  update: 'deployer',
  reconfigure: 'deployer',
  'set-extensions': 'deployer',
  'set-access': 'deployer',
  'rotate-credentials': 'deployer',
  'rotate-read-only-credentials': 'deployer',
  'schedule-backups': 'deployer',
  halt: 'deployer',
  delete: 'owner',
  adopt: 'owner',
  unadopt: 'owner',
} as const satisfies Record<string, TeamRole>;

/** To override a refusal of the preflight check with `acceptRisk`. */
export const acceptRiskRole = 'deployer' satisfies TeamRole;
