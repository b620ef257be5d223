/** The record of each type of operation. rules.ts explains the fields. */
import { type DatabaseSpec, OperationType, type SpecChange } from '../../spec/index.ts';
import { adoptionRules } from './adopt.ts';
import { backupRules } from './backups.ts';
import { creationRules } from './create.ts';
import { credentialRules } from './credentials.ts';
import { deletion } from './delete.ts';
import { engineRules } from './engine.ts';
import { grow } from './grow.ts';
import { haltingRules } from './halt.ts';
import type { OperationRules } from './rules.ts';
import { scalingRules } from './scale.ts';

/** Code that treats several types of operations alike reads this table. */
export const operationRules: Readonly<Record<OperationType, OperationRules>> = {
  ...creationRules,
  delete: deletion,
  ...adoptionRules,
  ...scalingRules,
  grow,
  ...engineRules,
  ...credentialRules,
  ...backupRules,
  ...haltingRules,
};

/** The type of operation that changes a field. */
export function getOperationType(field: keyof DatabaseSpec, change: SpecChange): OperationType {
  const changesField = (type: OperationType) => {
    const { fields, sets = {} } = operationRules[type];
    return field in sets ? sets[field] === change[field] : fields.includes(field);
  };
  return Object.values(OperationType).find(changesField) ?? OperationType.Create;
}
