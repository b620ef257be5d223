/** Labels and annotations: syntax and sizes as in Kubernetes, and names that users can't set. */
import type { SpecProblem } from '@windlass/base';
import { isUserName } from '../../pod/user-names.ts';
import { memberPath } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';

const nameLengthMax = 63;
const prefixLengthMax = 253;
const labelValueLengthMax = 63;

type Entry = {
  readonly field: string;
  readonly kind: 'labels' | 'annotations';
  readonly name: string;
  readonly value: string;
};

/** Those of the pods, and of the claims that Kubernetes creates for their ephemeral volumes. */
export function listMetadata(spec: Partial<DeploymentSpec>): readonly Entry[] {
  const ofClaims = (spec.volumes ?? []).map(({ ephemeral }, index) => ({
    path: `volumes[${index}].ephemeral.volumeClaimTemplate.metadata.`,
    metadata: ephemeral?.volumeClaimTemplate?.metadata ?? {},
  }));
  return [{ path: '', metadata: spec }, ...ofClaims].flatMap(({ path, metadata }) =>
    (['labels', 'annotations'] as const).flatMap((kind) =>
      Object.entries(metadata[kind] ?? {}).map(([name, value]) => ({
        field: memberPath(path + kind, name),
        kind,
        name,
        value,
      })),
    ),
  );
}

export function metadataProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  return listMetadata(spec).flatMap(({ field, kind, name, value }) => [
    ...keyProblems(name, field),
    ...(kind === 'labels' ? labelValueProblems(value, field) : []),
  ]);
}

export function qualifiedNameProblems(key: string, field: string): readonly SpecProblem[] {
  if (isQualifiedName(key)) return [];
  const name = `1 to ${nameLengthMax} letters, digits, -, _ and .`;
  const message = `must have a name of ${name}, which starts and ends with a letter or digit; a prefix such as example.com/ is optional`;
  return [{ field, message }];
}

function keyProblems(key: string, field: string): readonly SpecProblem[] {
  const problems = [...qualifiedNameProblems(key, field)];
  if (!isUserName(key)) {
    problems.push({
      field,
      message: 'must not have a name that is reserved for Windlass, Kubernetes or databases',
    });
  }
  return problems;
}

/** True for a valid name of a label, an annotation or an extended resource. */
export function isQualifiedName(key: string): boolean {
  const slash = key.indexOf('/');
  const name = key.slice(slash + 1);
  const prefix = slash < 0 ? null : key.slice(0, slash);
  return isName(name) && (prefix === null || isDomain(prefix));
}

function isName(name: string): boolean {
  return name.length <= nameLengthMax && /^[A-Za-z0-9](?:[A-Za-z0-9_.-]*[A-Za-z0-9])?$/.test(name);
}

function isDomain(prefix: string): boolean {
  const labels = prefix.split('.');
  return (
    prefix.length <= prefixLengthMax &&
    labels.every((label) => /^[a-z0-9](?:[a-z0-9-]*[a-z0-9])?$/.test(label))
  );
}

export function labelValueProblems(value: string, field: string): readonly SpecProblem[] {
  if (value === '' || (value.length <= labelValueLengthMax && isName(value))) return [];
  const message = `must have a value of at most ${labelValueLengthMax} letters, digits, -, _ and ., which starts and ends with a letter or digit`;
  return [{ field, message, limit: labelValueLengthMax }];
}
