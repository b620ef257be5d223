/** Extensions with CloudNativePG (1.26 or newer). Its superuser installs those that a Database lists. */

import { isManaged } from '@windlass/kube-model';
import { isCreation, OperationType } from '../../spec/operations.ts';
import type { BackupObjectDriver } from '../driver.ts';
import { asString, field, listField } from '../fields.ts';
import { toManifest, toOwnerReferences } from '../manifests.ts';
import { cloudNativePgKinds } from './backups.ts';

const { clusters, databases } = cloudNativePgKinds;
const getName = (entry: unknown) => asString(field(entry, 'name'));

export const cloudNativePgExtensions: BackupObjectDriver = {
  restoreKind: null,
  getKinds: ({ type, change, spec }) => {
    const hasAny = (change.extensions ?? spec.extensions).length > 0;
    return type === OperationType.SetExtensions || (isCreation(type) && hasAny) ? [databases] : [];
  },
  make: (kind, { identity, spec, owner }) => {
    const extensions = spec.extensions.map((name) => ({ name }));
    const database = {
      cluster: { name: identity.resourceName },
      name: 'app',
      owner: 'app',
      extensions,
    };
    const ownerReferences = toOwnerReferences(clusters, identity, owner);
    return toManifest(kind, identity, database, { ownerReferences });
  },
  read: ({ metadata, spec, status }, { extensions }) => {
    // An adopted Cluster can have one of its own.
    if (!isManaged(metadata))
      return {
        state: 'failed',
        message: `the Database ${metadata.name} is already managed by others`,
      };
    if (listField(spec, 'extensions').map(getName).join() !== extensions.join()) return null;
    if (
      field(status, 'applied') === true &&
      field(status, 'observedGeneration') === metadata.generation
    )
      return { state: 'ready', message: '' };
    if (field(status, 'applied') !== false) return { state: 'working', message: '' };
    // A failure doesn't update `observedGeneration`, so the status may be about an earlier list.
    const failed = listField(status, 'extensions').find(
      (each) => extensions.includes(getName(each)) && field(each, 'applied') !== true,
    );
    const message = asString(field(failed ?? status, 'message'));
    return { state: failed || message.includes('already managed') ? 'failed' : 'working', message };
  },
};
