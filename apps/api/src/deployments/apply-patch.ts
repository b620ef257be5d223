/** Applies a PATCH to a spec, and validates the result against the schema. */
import { fail, isObject, ok, type Result } from '@windlass/base';
import { type DeploymentSpec, mergeSpec, type SpecChange } from '@windlass/deployment-model';
import type { RequestRecord } from '@windlass/deployment-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import type { PatchBody } from './schemas/request.ts';

/** A compiled schema, with the same interface as in ajv. */
export type SpecValidator = {
  (value: unknown): boolean;
  errors?: readonly SchemaError[] | null;
};
type SchemaError = {
  readonly instancePath: string;
  readonly message?: string;
  readonly params: Readonly<Record<string, unknown>>;
};

export function applyPatch(
  current: RequestRecord,
  patch: PatchBody,
  validateSpec: SpecValidator,
): Result<SpecChange, WindlassError> {
  const { identifier, namespace, ...changes } = patch;
  const immutable = [
    ...immutableProblems('identifier', identifier, current.identifier),
    ...immutableProblems('namespace', namespace, current.namespace),
  ];
  if (immutable.length > 0) return fail(invalidChange(immutable));
  const merged = mergeSpec(current.spec, changes);
  if (!validateSpec(merged))
    return fail(invalidChange((validateSpec.errors ?? []).map(toFieldProblem)));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the shape was checked above
  const spec = merged as DeploymentSpec;
  // The patch names both host and path. Otherwise, if an earlier change fails, the result could be
  // an address that was never checked.
  const address = isObject(changes['ingress']) && { ingress: { path: null, ...spec.ingress } };
  return ok({ spec, patch: { ...changes, ...address } });
}

function immutableProblems(
  field: string,
  requested: unknown,
  present: string,
): readonly FieldProblem[] {
  return requested === undefined || requested === present ? [] : [immutableProblem(field, present)];
}

export function immutableProblem(field: string, present: string): FieldProblem {
  const remedy =
    field === 'namespace'
      ? 'names are unique across namespaces, so choose another name for a second deployment'
      : 'create a second deployment instead';
  return { field, message: `can't be changed from ${present}: ${remedy}` };
}

/**
 * After a valid patch, the only likely error is a missing field, which the patch removed or
 * omitted.
 */
export function toFieldProblem(error: SchemaError): FieldProblem {
  const parent = error.instancePath
    .split('/')
    .slice(1)
    .map((token) => (/^\d+$/.test(token) ? `[${token}]` : `.${token}`))
    .join('')
    .replace(/^\./, '');
  const missing = error.params['missingProperty'];
  if (typeof missing === 'string') {
    return { field: parent === '' ? missing : `${parent}.${missing}`, message: 'is required' };
  }
  return { field: parent, message: error.message ?? 'is not valid' };
}

export function invalidChange(fields: readonly FieldProblem[]): WindlassError {
  return new WindlassError('validation-failed', 'The change would make the deployment invalid.', {
    fields,
  });
}
