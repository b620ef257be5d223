/** Environment variables and image pull secrets. */
import type { SpecProblem } from '@windlass/base';
import type { ContainerFields } from '../../pod/index.ts';
import { duplicateProblems, exactlyOneProblem } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';

const sources = ['value', 'secretKeyRef', 'configMapKeyRef', 'valueFrom'] as const;

export function environmentProblems({
  env = [],
  envFrom = [],
}: Pick<ContainerFields, 'env' | 'envFrom'>): readonly SpecProblem[] {
  const names = env.map(({ name }) => name);
  return [
    ...env.flatMap((variable, index) => [
      ...nameProblems(variable.name, `env[${index}].name`),
      ...exactlyOneProblem(variable, sources, `env[${index}]`),
    ]),
    // Kubernetes accepts duplicates and uses the last one. But other tools then can't use
    // server-side apply on the object.
    ...duplicateProblems('variable', names, (index) => `env[${index}].name`),
    ...envFrom.flatMap((source, index) => [
      ...(source.prefix === undefined
        ? []
        : nameProblems(source.prefix, `envFrom[${index}].prefix`)),
      ...exactlyOneProblem(source, ['secretRef', 'configMapRef'], `envFrom[${index}]`),
    ]),
  ];
}

export function pullSecretProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  const names = spec.imagePullSecrets ?? [];
  return duplicateProblems('secret', names, (index) => `imagePullSecrets[${index}]`);
}

/** The rule of Kubernetes 1.32 and later. Older clusters reject some of these names themselves. */
function nameProblems(name: string, field: string): readonly SpecProblem[] {
  if (/^[ -<>-~]+$/.test(name)) return [];
  return [{ field, message: "must consist of printable ASCII characters other than '='" }];
}
