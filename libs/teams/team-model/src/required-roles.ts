/**
 * The roles that depend on more than a request's route. The API enforces them, and its clients use
 * them to explain what a member can't do. Read next: docs/reference/teams.md.
 */
import type { TeamRole } from './team-roles.ts';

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

/** To delete a deployment in an open preview, without its data. */
export const previewDeletionRole = 'deployer' satisfies TeamRole;
