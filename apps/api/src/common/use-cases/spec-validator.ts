/** For use cases that validate a spec themselves, because the spec isn't the body of the request. */
import type { FieldProblem } from '@windlass/errors';
import { toFieldProblems } from '@windlass/http';

/** A compiled schema, with the same interface as in ajv. */
export type SpecValidator = {
  (value: unknown): boolean;
  errors?: Parameters<typeof toFieldProblems>[0] | null;
};

/** Keeps the error response small, even if a spec has thousands of invalid values. */
const problemsMax = 100;

/** Why the last value was invalid. */
export function listSchemaProblems({
  errors,
}: Pick<SpecValidator, 'errors'>): readonly FieldProblem[] {
  return toFieldProblems(errors ?? [], 'body', problemsMax);
}
