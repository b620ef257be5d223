/**
 * Keeps deployments from reading the Secret that encrypts the database backups. Unlike the rules,
 * this covers adoptions too, and judges the request: a sidecar that an admin has added may read the
 * Secret, but that must not allow the user's containers to do so.
 */
import type { PodTemplate } from '@windlass/kube-model';
import { readPod } from '../pod/index.ts';
import { secretNames } from '../policy/references.ts';
import type { Proposal, Rejection } from './types.ts';

/** @param backupSecret the setting BACKUP_ENCRYPTION_SECRET: namespace/name, or null */
export function checkBackupSecret(proposal: Proposal, backupSecret: string | null): Rejection[] {
  const [namespace, name = ''] = backupSecret?.split('/') ?? [];
  if (namespace !== proposal.change.identity.namespace) return [];

  const added = [...listRequestedSecrets(proposal), ...listTakenOverSecrets(proposal)];
  if (!added.includes(name)) return [];
  const message = "can't be used by deployments, because it encrypts the database backups";
  return [{ code: 'policy-violation', field: `Secret/${name}`, message }];
}

/** An existing deployment keeps what it has, so only the fields that the change sets count. */
function listRequestedSecrets({ change: { applied, patch, spec } }: Proposal): readonly string[] {
  const setsAllFields = applied === null || patch === null;
  return secretNames(setsAllFields ? spec : patch);
}

/** Adoptions and rollbacks take whole pod templates from the cluster. */
function listTakenOverSecrets({ change, state }: Proposal): readonly string[] {
  const live = listTemplateSecrets(state.deployment?.spec?.template ?? {});
  if (change.operation === 'ADOPT') return live;
  return listTemplateSecrets(state.formerTemplate ?? {}).filter((name) => !live.includes(name));
}

function listTemplateSecrets(template: PodTemplate): readonly string[] {
  return secretNames(readPod(template, ''));
}
