/** The `$(NAME)` in variables that Kubernetes can't replace, because NAME is defined too late. */
import type { Container, Deployment } from '@windlass/kube-model';
import type { Surroundings } from '../types.ts';
import { listContainers } from './version.ts';

type Objects = Surroundings['objects'];

export type EarlyReference = {
  readonly container: string;
  /** The variable whose value has the reference. */
  readonly variable: string;
  /** A later variable, or the same one. */
  readonly reference: string;
};

/**
 * Reads the Deployment, because the order there includes the variables of other tools. A name that
 * no variable has doesn't count: it may be meant for a shell, or come from a Service.
 */
export function listEarlyReferences(deployment: Deployment, objects?: Objects): EarlyReference[] {
  return listContainers(deployment).flatMap((container) => {
    const { env = [] } = container;
    const names = env.map(({ name }) => name);
    return env.flatMap(({ name, value = '' }, index) =>
      parseReferences(value)
        .filter((reference) => names.indexOf(reference) >= index)
        .filter((reference) => !mayImport(container, reference, objects))
        .map((reference) => ({ container: container.name, variable: name, reference })),
    );
  });
}

/** `$$` stands for `$`, so `$$(NAME)` is plain text. */
function parseReferences(value: string): string[] {
  // Without a closing parenthesis, each `$(` would scan the rest of the value.
  const closed = value.slice(0, value.lastIndexOf(')') + 1);
  const matches = [...closed.matchAll(/\$\$|\$\(([^)]*)\)/g)];
  return matches.flatMap(([, name]) => name ?? []);
}

/** The variables of `envFrom` come before all others. An unknown source may have any key. */
function mayImport({ envFrom = [] }: Container, name: string, objects: Objects): boolean {
  return envFrom.some(({ prefix = '', secretRef, configMapRef }) => {
    if (!name.startsWith(prefix)) return false;
    const id = secretRef ? `Secret/${secretRef.name}` : `ConfigMap/${configMapRef?.name}`;
    const source = objects?.get(id);
    if (source === undefined) return true;
    return source?.keys.includes(name.slice(prefix.length)) ?? false;
  });
}
