/** The role that each dialog needs. The tables are those that the API enforces. */
import {
  databaseOperationRoles,
  previewDeletionRole,
  routeRoles,
  type TeamRole,
} from '@windlass/team-model';
import { use } from 'react';
import { PageNamespace } from '../components/role.tsx';
import { findMissingRole, isInPool, listWritableNamespaces } from '../data/permissions.ts';
import { useSession } from '../session/session.ts';
import type { Dialog } from './dialog.ts';

export type Action = {
  readonly dialog: Dialog;
  /** Default: that of the page. */
  readonly namespace?: string | null | undefined;
  /** Replaces the dialog's role. A retry or a replay needs that of the original change. */
  readonly requiredRole?: TeamRole | undefined;
};

/** The role that the user lacks for this action, or null. */
export function useMissingRole({ dialog, namespace, requiredRole }: Action): TeamRole | null {
  const { me } = useSession();
  const pageNamespace = use(PageNamespace);
  const target = namespace ?? pageNamespace;
  const needed = requiredRole ?? getRequiredRole(dialog, isInPool(me, target));
  const choosesNamespace = dialog.kind === 'create-deployment' || dialog.kind === 'create-database';
  if (choosesNamespace) return listWritableNamespaces(me).length > 0 ? null : needed;
  return findMissingRole(me, target, needed);
}

function getRequiredRole(dialog: Dialog, isInPreview: boolean): TeamRole {
  switch (dialog.kind) {
    case 'deployment':
      return routeRoles[`${dialog.action}Deployment`];
    case 'create-deployment':
      return routeRoles.putDeployment;
    case 'edit-deployment':
      if (dialog.action !== 'delete') return routeRoles.putDeployment;
      return isInPreview ? previewDeletionRole : routeRoles.deleteDeployment;
    case 'run':
      return routeRoles.startRun;
    case 'secret':
      return dialog.action === 'delete' ? routeRoles.deleteSecret : routeRoles.patchSecret;
    case 'compare':
      return routeRoles.listDeploymentRevisions;
    case 'database':
      return databaseOperationRoles[dialog.action];
    case 'create-database':
    case 'restore-database':
      return routeRoles.putDatabase;
    case 'read-only-login':
      return databaseOperationRoles['set-access'];
    case 'verify-database':
      return routeRoles.verifyDatabase;
    case 'schedule-verify':
      return routeRoles.changeDatabase;
    case 'delete-database':
      return routeRoles.deleteDatabase;
    case 'operation':
      return routeRoles[`${dialog.action}Operation`];
    case 'close-preview':
      return routeRoles.closePreview;
    case 'dead-letter':
      return routeRoles[`${dialog.action}DeadLetter`];
    case 'dead-letters':
      return routeRoles.replayDeadLetters;
    case 'lock':
      return routeRoles.forceReleaseLock;
    default:
      return dialog satisfies never;
  }
}
