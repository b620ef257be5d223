/** Finds the owners of an object's fields, from metadata.managedFields. */
import type { FieldSet, KubeObject } from '@windlass/kube-model';

/** Owner of our fields in Kubernetes (metadata.managedFields). Must never change. */
export const fieldManager = 'windlass';

/** The fields that another manager has set, such as kubectl, a controller or another tool. */
export type OutsideChange = {
  /** Name from Kubernetes: `kubectl-edit`, `kubectl-rollout`, `kube-controller-manager`. */
  readonly manager: string;
  /** RFC 3339. Null if Kubernetes doesn't report it. */
  readonly at: string | null;
  /** Such as `spec.template.spec.containers[name=web].image`. */
  readonly fields: readonly string[];
};

/** Maximum per manager. Enough to see what the change was about. */
const fieldsMax = 50;

/** Fields that controllers update in each Deployment. */
const controllerFields = /^(?:status\b|metadata\.annotations\.deployment\.kubernetes\.io\/)/;

/** The fields that other managers have set, newest first. */
export function listOutsideChanges(
  { metadata }: KubeObject,
  ourManager: string,
): readonly OutsideChange[] {
  return (metadata.managedFields ?? [])
    .filter(({ manager, subresource }) => manager !== ourManager && subresource !== 'status')
    .map(({ manager = '', time = null, fieldsV1 = {} }) => {
      const fields = listPaths(fieldsV1, '').filter((path) => !controllerFields.test(path));
      return { manager, at: time, fields: fields.slice(0, fieldsMax) };
    })
    .filter(({ fields }) => fields.length > 0)
    .toSorted((left, right) => ((left.at ?? '') > (right.at ?? '') ? -1 : 1));
}

/** Whether this manager has set the field, and no other manager has changed it since. */
export function ownsField(
  { metadata }: KubeObject,
  manager: string,
  path: readonly string[],
): boolean {
  return (metadata.managedFields ?? []).some((entry) => {
    let at: FieldSet | undefined = entry.manager === manager ? entry.fieldsV1 : undefined;
    for (const name of path) at = at?.[`f:${name}`];
    return at !== undefined;
  });
}

/** Leaves of a set. `f:name` is a field, `k:{…}` a list item by its keys, `v:…` by its value. */
function listPaths(fields: FieldSet, parent: string): readonly string[] {
  const members = Object.entries(fields).filter(([name]) => name !== '.');
  if (members.length === 0) return [parent];
  return members.flatMap(([name, member]) =>
    listPaths(member, `${parent}${formatSegment(name, parent)}`),
  );
}

function formatSegment(name: string, parent: string): string {
  const text = name.slice(2);
  if (name.startsWith('f:')) return parent === '' ? text : `.${text}`;
  if (!name.startsWith('k:')) return `[${text}]`;
  const keys: Readonly<Record<string, unknown>> = JSON.parse(text);
  const named = Object.entries(keys).map(([key, value]) => `${key}=${String(value)}`);
  return `[${named.join(',')}]`;
}
