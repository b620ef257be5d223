/** The record of each type of operation. rules.ts explains the fields. */
import { type DatabaseSpec, OperationType, type SpecChange } from '../../spec/index.ts';
import { adopt, unadopt } from './adopt.ts';
import { backup, scheduleBackups } from './backups.ts';
import { create, recreate } from './create.ts';
import { rotateCredentials, rotateReadOnlyCredentials, setAccess } from './credentials.ts';
import { deletion } from './delete.ts';
import { reconfigure, restart, setExtensions, update } from './engine.ts';
import { grow } from './grow.ts';
import { halt, resume } from './halt.ts';
import type { OperationRules } from './rules.ts';
import { resize, scale } from './scale.ts';

/** Code that treats several types of operations alike reads this table. */
export const operationRules: Readonly<Record<OperationType, OperationRules>> = {
  create,
  recreate,
  delete: deletion,
  adopt,
  unadopt,
  scale,
  resize,
  grow,
  update,
  restart,
  reconfigure,
  'set-extensions': setExtensions,
  'set-access': setAccess,
  'rotate-credentials': rotateCredentials,
  'rotate-read-only-credentials': rotateReadOnlyCredentials,
  backup,
  'schedule-backups': scheduleBackups,
  halt,
  resume,
};

/** The type of operation that changes a field. */
export function getOperationType(field: keyof DatabaseSpec, change: SpecChange): OperationType {
  const changesField = (type: OperationType) => {
    const { fields, sets = {} } = operationRules[type];
    return field in sets ? sets[field] === change[field] : fields.includes(field);
  };
  return Object.values(OperationType).find(changesField) ?? OperationType.Create;
}
