/** The problems that a dry run lists, for deployments and databases. */
import type { WindlassError } from '@windlass/errors';
import { type Static, Type } from 'typebox';
import { effectsProperty } from './earlier.ts';
import { nextSteps } from './schemas/diagnosis.ts';
import { nullableText } from './schemas/primitives.ts';

export const problemSchema = Type.Object({
  code: Type.String({
    description:
      'The code with which the real change would be rejected, in a problem document or in `waited.code`. `permission-missing`: the cluster does not allow the dry run itself.',
  }),
  field: nullableText('The invalid field, if there is one.'),
  message: Type.String(),
  next: Type.Optional(nextSteps),
});

export const dryRunProperties = {
  valid: Type.Boolean({
    description: 'True if the same request without dryRun would be accepted.',
  }),
  problems: Type.Array(problemSchema),
  effects: effectsProperty,
};

export function toDryRunProblems({
  code,
  detail,
  fields,
  next,
}: WindlassError): Static<typeof problemSchema>[] {
  const named = fields.map(({ field, message }) => ({ code, field, message }));
  const [first = { code, field: null, message: detail }, ...others] = named;
  return [{ ...first, ...(next.length > 0 && { next: [...next] }) }, ...others];
}
