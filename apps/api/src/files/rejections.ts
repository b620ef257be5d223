/** Collects the problems of all documents of a file in one error. */
import { type ErrorCode, errorRegistry, isTransient, WindlassError } from '@windlass/errors';
import type { Static } from 'typebox';
import type { problemSchema } from '../common/http/dry-run.ts';

/** A `field` is one of the document's body, or else `name` or `dependsOn`. */
export type Problem = Static<typeof problemSchema>;

export type RejectedDocument = { readonly index: number; readonly problems: readonly Problem[] };

/** These would hit every document, or say that the whole request should be repeated. */
const codesOfRequest: readonly ErrorCode[] = ['preview-closed', 'rate-limited', 'internal'];

/** @throws the error, unless it is about one document */
export function toDocumentError(error: unknown): WindlassError {
  const isOfDocument =
    error instanceof WindlassError && !isTransient(error) && !codesOfRequest.includes(error.code);
  if (!isOfDocument) throw error;
  return error;
}

/** It has the status of the first problem. Its member `documents` has the code of each one. */
export function toFileError(rejected: readonly RejectedDocument[]): WindlassError {
  const fields = rejected.flatMap(({ index, problems }) =>
    problems.map(({ field, message }) => ({ field: toPath(index, field), message })),
  );
  const count = rejected.length === 1 ? 'One document was' : `${rejected.length} documents were`;
  const documents = rejected.map(({ index, problems }) => ({ index, problems }));
  const code = rejected[0]?.problems[0]?.code ?? '';
  return new WindlassError(
    isErrorCode(code) ? code : 'conflict',
    `${count} rejected, so nothing was changed.`,
    { fields, extra: { documents } },
  );
}

/** A problem can also have the code with which a worker would reject the change. */
function isErrorCode(code: string): code is ErrorCode {
  return Object.hasOwn(errorRegistry, code);
}

function toPath(index: number, field: string | null): string {
  const document = `documents[${index}]`;
  if (field === null) return document;
  if (field === 'name' || field === 'identifier') return `${document}.name`;
  return field.startsWith('dependsOn') ? `${document}.${field}` : `${document}.body.${field}`;
}
