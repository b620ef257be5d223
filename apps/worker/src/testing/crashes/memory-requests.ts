/** Evaluates selectors and JSON patches for the cluster in memory. */
import { isDeepStrictEqual } from 'node:util';
import { isObject, required } from '@windlass/base';
import type { JsonPatchOperation, KubeClient, KubeInput } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { read } from './memory-fields.ts';

export type Selection = Parameters<KubeClient['listMetadata']>[1];

export function isSelected(object: KubeObject, selection: Selection): boolean {
  const { namespace, labelSelector = '', fieldSelector = '' } = selection;
  return (
    (namespace === null || namespace === object.metadata.namespace) &&
    matches(labelSelector, (label) => object.metadata.labels?.[label]) &&
    matches(fieldSelector, (field) => read(object, field.split('.')))
  );
}

/** A comma separates two requirements, unless it is between parentheses. */
const requirementSeparator = /,(?![^(]*\))/;
/** `key`, `!key`, `key=a`, `key!=a`, `key in (a,b)` or `key notin (a,b)`. */
const requirementPattern = /^(!?)([\w./-]+)(?:(=|!=| in | notin )\(?([\w.,-]*)\)?)?$/;

function matches(selector: string, findValue: (key: string) => unknown): boolean {
  if (selector === '') return true;
  return selector.split(requirementSeparator).every((requirement) => {
    const parts = required(requirementPattern.exec(requirement), `a valid selector: ${selector}`);
    const [, negation, key = '', operator, values] = parts;
    const value = findValue(key);
    const isNegated = negation === '!' || operator === '!=' || operator === ' notin ';
    const isMatch =
      values === undefined ? value !== undefined : values.split(',').some((one) => one === value);
    return isMatch !== isNegated;
  });
}

/** RFC 6902. Returns null if an operation fails. */
export function applyJsonPatch(
  live: KubeInput,
  operations: readonly JsonPatchOperation[],
): KubeInput | null {
  const object = structuredClone(live);
  return operations.every((operation) => applyOperation(object, operation)) ? object : null;
}

/** Changes the object in place. Returns false if the operation fails. */
function applyOperation(object: KubeInput, operation: JsonPatchOperation): boolean {
  const [, ...escaped] = operation.path.split('/');
  const path = escaped.map((name) => name.replaceAll('~1', '/').replaceAll('~0', '~'));
  const current = read(object, path);
  if (operation.op === 'test') return isDeepStrictEqual(current ?? null, operation.value);
  if (operation.op !== 'add' && current === undefined) return false;

  const parent = read(object, path.slice(0, -1));
  const name = path.at(-1) ?? '';
  if (Array.isArray(parent)) {
    const index = name === '-' ? parent.length : Number(name);
    if (operation.op === 'remove') parent.splice(index, 1);
    else parent.splice(index, operation.op === 'add' ? 0 : 1, operation.value);
    return true;
  }
  if (!isObject(parent)) return false;
  if (operation.op === 'remove') delete parent[name];
  else parent[name] = operation.value;
  return true;
}
