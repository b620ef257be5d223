import type { Schemas } from '@windlass/api-client';
import { Fragment } from 'react';
import { Chip, ValueChange } from './state.tsx';

type Summary = Pick<
  NonNullable<Schemas['Diagnosis']['suspect']>,
  'action' | 'fields' | 'fieldsOmitted'
>;

const tones = { added: 'healthy', changed: 'quiet', removed: 'critical' } as const;

/** Such as `image 1.9.2 → 1.9.3, removed env DB_URL`, with the values as chips. */
export function ChangeSummary({ of: { action, fields, fieldsOmitted } }: { readonly of: Summary }) {
  return (
    <>
      {action}
      {fields.map((each, index) => (
        <Fragment key={each.field}>
          {(action || index > 0) && ', '}
          <Field {...each} />
        </Fragment>
      ))}
      {fieldsOmitted > 0 && ` and ${fieldsOmitted} more`}
    </>
  );
}

function Field({ field, type, before, after }: Summary['fields'][number]) {
  if (after === null)
    return (
      <>
        {type} <Chip tone={tones[type]}>{field}</Chip>
      </>
    );
  if (before === null)
    return (
      <>
        {field} <Chip tone="healthy">{after}</Chip>
      </>
    );
  return (
    <>
      {field} <ValueChange before={before} after={after} />
    </>
  );
}
