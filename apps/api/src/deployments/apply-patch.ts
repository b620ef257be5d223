/** Applies a PATCH to a spec, and validates the result against the schema. */
import { fail, isObject, ok, type Result } from '@windlass/base';
import { applyMergePatch, type DeploymentSpec, type SpecChange } from '@windlass/deployment-model';
import type { RequestRecord } from '@windlass/deployment-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { listNameForms } from '@windlass/team-model';
import { listSchemaProblems, type SpecValidator } from '../common/use-cases/spec-validator.ts';
import type { PatchBody } from './schemas/request.ts';

export function applyPatch(
  current: RequestRecord,
  patch: PatchBody,
  validateSpec: SpecValidator,
): Result<SpecChange, WindlassError> {
  const { identifier: _identifier, namespace: _namespace, replicas, ...fields } = patch;
  const immutable = listImmutableProblems(current, patch);
  if (immutable.length > 0) return fail(invalidChange(immutable));
  const { autoscale = current.spec.autoscale } = fields;
  const conflict = checkNulls(current.spec, patch) ?? checkReplicas({ autoscale, replicas });
  if (conflict !== null) return fail(conflict);
  // With an autoscaler, `replicas: null` has nothing to remove.
  const changes = autoscale || replicas === undefined ? fields : { ...fields, replicas };
  const merged = applyMergePatch(current.spec, changes);
  if (!validateSpec(merged)) return fail(invalidChange(listSchemaProblems(validateSpec)));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the shape was checked above
  const spec = merged as DeploymentSpec;
  // The patch names all hosts and the path, and all limits. Otherwise, if an earlier change fails, the
  // result could be a combination that was never checked.
  const address = isObject(fields['ingress']) && {
    ingress: { aliases: null, path: null, ...spec.ingress, ...fields['ingress'] },
  };
  const limits = isObject(fields['autoscale']) && { autoscale: spec.autoscale };
  return ok({ spec, patch: { ...changes, ...address, ...limits } });
}

/** A patch may repeat the namespace, and either form of the name. */
function listImmutableProblems(current: RequestRecord, patch: PatchBody): FieldProblem[] {
  const { identifier = current.identifier, namespace = current.namespace } = patch;
  const forms = listNameForms(current.identifier, current.namespace);
  const isSameName = forms.some((form) => form === identifier);
  return [
    ...(isSameName ? [] : [immutableProblem('identifier', current.identifier)]),
    ...(namespace === current.namespace ? [] : [immutableProblem('namespace', current.namespace)]),
  ];
}

/** Nobody writes more by hand. Some generated clients send null for each field that isn't set. */
const needlessNullsMax = 19;

function checkNulls(spec: DeploymentSpec, patch: PatchBody): WindlassError | null {
  const needless = Object.keys(patch).filter((name) => patch[name] === null && !(name in spec));
  if (needless.length <= needlessNullsMax) return null;
  const fields = listRemoved(spec, patch).map((field) => ({ field, message: 'would be removed' }));
  const detail = `The patch has null for ${needless.length} fields that aren't set, so its other nulls may be a mistake. Make your client omit the fields that it doesn't change.`;
  return fields.length === 0 ? null : new WindlassError('validation-failed', detail, { fields });
}

function listRemoved(target: unknown, patch: unknown): string[] {
  if (!isObject(target) || !isObject(patch)) return [];
  return Object.entries(target).flatMap(([name, value]) =>
    patch[name] === null ? name : listRemoved(value, patch[name]).map((path) => `${name}.${path}`),
  );
}

/** Null unless a request sets the number of replicas of a deployment that has an autoscaler. */
export function checkReplicas(fields: {
  readonly autoscale?: unknown;
  readonly replicas?: unknown;
}): WindlassError | null {
  if (!fields.autoscale || typeof fields.replicas !== 'number') return null;
  const message =
    "can't be set with autoscale. Change autoscale.min and autoscale.max instead, or scale to 0 to stop the pods";
  return invalidChange([{ field: 'replicas', message }]);
}

export function immutableProblem(field: string, present: string): FieldProblem {
  const remedy =
    field === 'namespace'
      ? 'names are unique across namespaces, so choose another name for a second deployment'
      : 'create a second deployment instead';
  return { field, message: `can't be changed from ${present}: ${remedy}` };
}

export function invalidChange(fields: readonly FieldProblem[]): WindlassError {
  return new WindlassError('validation-failed', 'The change would make the deployment invalid.', {
    fields,
  });
}
