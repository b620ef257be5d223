/** Environment variables and image pull secrets. */
import type { SpecProblem } from '@windlass/base';
import type { ContainerFields } from '../../pod/index.ts';
import { duplicateProblems, exactlyOneProblem } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';

export function environmentProblems({
  env = [],
  envFrom = [],
}: Pick<ContainerFields, 'env' | 'envFrom'>): readonly SpecProblem[] {
  return [
    ...env.flatMap((variable, index) => [
      ...nameProblems(variable.name, `env[${index}].name`),
      ...exactlyOneProblem(
        variable,
        ['value', 'secretKeyRef', 'configMapKeyRef', 'valueFrom'],
        `env[${index}]`,
      ),
    ]),
    // Kubernetes accepts duplicates and uses the last one. But others then can't use server-side apply on the object.
    ...duplicateProblems(
      env,
      (variable) => variable.name,
      (index) => `env[${index}].name`,
      'variable',
    ),
    ...envFrom.flatMap((source, index) => [
      ...(source.prefix === undefined
        ? []
        : nameProblems(source.prefix, `envFrom[${index}].prefix`)),
      ...exactlyOneProblem(source, ['secretRef', 'configMapRef'], `envFrom[${index}]`),
    ]),
  ];
}

export function pullSecretProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  return duplicateProblems(
    spec.imagePullSecrets ?? [],
    (name) => name,
    (index) => `imagePullSecrets[${index}]`,
    'secret',
  );
}

/** The rule of Kubernetes 1.32 and later. Older clusters reject some of these names themselves. */
function nameProblems(name: string, field: string): readonly SpecProblem[] {
  if (/^[ -<>-~]+$/.test(name)) return [];
  return [{ field, message: "must consist of printable ASCII characters other than '='" }];
}
