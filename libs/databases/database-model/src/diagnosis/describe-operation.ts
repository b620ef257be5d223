/** Describes an operation on a database for users. */
import type { ChangeSummary } from '@windlass/diagnosis';
import type { Operation } from '../operations/records.ts';

/** Such as `resize (cpu 4)`, or `restart`. */
export function describeOperation(
  operation: Pick<Operation, 'type' | 'change' | 'origin'>,
): string {
  const { type, origin } = operation;
  const details = summarizeOperation(operation)
    .fields.map(({ field, after }) => `${field} ${after}`)
    .concat(origin === 'drift' ? ['drift repair'] : []);
  return details.length === 0 ? type : `${type} (${details.join(', ')})`;
}

/** Omits the values of the engine's configuration. An operation doesn't record the old values. */
export function summarizeOperation(
  operation: Pick<Operation, 'type' | 'change' | 'origin'>,
): ChangeSummary {
  const { type, change, origin } = operation;
  const fields = Object.entries(change)
    .filter(([field]) => !['config', 'halted', 'synchronousByDefault'].includes(field))
    .map(([field, value]) => {
      const after = typeof value === 'string' ? value : JSON.stringify(value);
      return { field, type: 'changed', before: null, after } as const;
    });
  return { action: origin === 'drift' ? 'drift repair' : type, fields, fieldsOmitted: 0 };
}
