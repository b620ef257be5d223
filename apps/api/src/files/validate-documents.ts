/**
 * Validates each document's body like that of its PUT. The route's own schema leaves the bodies
 * open, so that an invalid one doesn't hide the problems of the others.
 */
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { defaultHttpLimits, findExcessValues } from '@windlass/http';
import { listSchemaProblems, type SpecValidator } from '../common/use-cases/spec-validator.ts';
import { databaseNameSchema } from '../databases/schemas/fields.ts';
import type { FileBody } from './schemas.ts';

/** For the whole request, because `version: 17.10` can only be read from its JSON text. */
export const bodiesSchema = {
  properties: {
    documents: {
      items: {
        if: { properties: { kind: { const: 'database' } } },
        // oxlint-disable-next-line unicorn/no-thenable -- a keyword of JSON Schema
        then: { properties: { name: databaseNameSchema, body: { $ref: 'PutDatabase#' } } },
        else: { properties: { body: { $ref: 'PutDeploymentRequest#' } } },
      },
    },
  },
};

/**
 * For each document, its error, or null if it is valid. It changes the bodies as their routes would.
 *
 * @param validate compiled from `bodiesSchema`
 */
export function validateDocuments(
  file: FileBody,
  validate: SpecValidator,
): (WindlassError | null)[] {
  const excesses = file.documents.map(({ body }) => checkSize(body));
  const errors = validate(file) ? [] : (validate.errors ?? []);
  const byIndex = Map.groupBy(
    errors.filter(({ keyword }) => keyword !== 'if'),
    ({ instancePath }) => Number(instancePath.split('/')[2]),
  );
  return excesses.map((excess, index) => {
    const own = byIndex.get(index);
    if (excess !== null || own === undefined) return excess;
    const fields = listSchemaProblems({ errors: own }).map(toFieldOfDocument);
    return new WindlassError('validation-failed', 'The document is not valid.', { fields });
  });
}

function toFieldOfDocument(problem: FieldProblem): FieldProblem {
  return { ...problem, field: problem.field.replace(/^documents\[\d+\]\.(?:body\.)?/, '') };
}

function checkSize(body: object): WindlassError | null {
  const { bodyBytesMax, jsonValuesMax } = defaultHttpLimits;
  const excess = findExcessValues(body, jsonValuesMax);
  if (excess !== null)
    return new WindlassError('validation-failed', 'The document is too large.', {
      fields: [excess],
    });
  if (Buffer.byteLength(JSON.stringify(body)) <= bodyBytesMax) return null;
  return new WindlassError('body-too-large', `The document is longer than ${bodyBytesMax} bytes.`);
}
