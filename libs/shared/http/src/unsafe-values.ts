/**
 * Finds values that no request may contain, because they would cause errors later. PostgreSQL
 * accepts neither NUL nor lone surrogates, deep nesting overflows the stack in recursive code, and
 * `__proto__` changes objects that it is copied into.
 */
import { isObject } from '@windlass/base';
import type { FieldProblem } from '@windlass/errors';
import { childPath } from './field-path.ts';

const tooDeepMessage = 'is nested too deeply';

type PendingValue = { readonly value: unknown; readonly path: string; readonly depth: number };

/**
 * Searches without recursion.
 *
 * @param rootPath prefix of the paths; may be empty
 * @param depthMax maximum nesting, at least 1
 * @param problemsMax the search stops after this many
 */
export function findUnsafeValues(
  root: unknown,
  rootPath: string,
  depthMax: number,
  problemsMax: number,
): readonly FieldProblem[] {
  const problems: FieldProblem[] = [];
  const open: PendingValue[] = [{ value: root, path: rootPath, depth: 0 }];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    if (problems.length >= problemsMax) return problems;
    const { value, path, depth } = next;
    const field = path === '' ? 'body' : path;
    const message = checkValue(value);
    if (message !== null) problems.push({ field, message });
    if (typeof value !== 'object' || value === null) continue;
    if (depth >= depthMax) {
      problems.push({ field, message: tooDeepMessage, limit: depthMax });
      continue;
    }
    const isList = Array.isArray(value);
    const entries: readonly (readonly [string, unknown])[] = Object.entries(value);
    for (const [name, inner] of entries) {
      const innerPath = childPath(path, isList ? Number(name) : name);
      const nameProblem = isList ? null : checkName(name, inner);
      if (nameProblem !== null) problems.push({ field: innerPath, message: nameProblem });
      else open.push({ value: inner, path: innerPath, depth: depth + 1 });
    }
  }
  return problems;
}

/** A problem for the field with which a body exceeds `valuesMax`. Null if it has no more values. */
export function findExcessValues(body: unknown, valuesMax: number): FieldProblem | null {
  const fields = isObject(body) ? body : { body };
  let count = 0;
  for (const name in fields) {
    count += countValues(fields[name], valuesMax);
    if (count <= valuesMax) continue;
    const message = `must not take the body above ${valuesMax} JSON values`;
    return { field: childPath('', name), message, limit: valuesMax };
  }
  return null;
}

/** Counts without recursion, and stops above `countMax`. */
function countValues(root: unknown, countMax: number): number {
  const values = [root];
  for (const value of values) {
    if (values.length > countMax) break;
    if (typeof value === 'object' && value !== null)
      values.push(...Object.values(value).slice(0, countMax));
  }
  return values.length;
}

/** True if the value is nested too deeply for recursive code. Only that problem has a limit. */
export function isTooDeep({ limit }: FieldProblem): boolean {
  return limit !== undefined;
}

/** Rejects names that could change an object's prototype when they are copied. */
function checkName(name: string, value: unknown): string | null {
  const reachesPrototype =
    name === '__proto__' ||
    (name === 'constructor' &&
      typeof value === 'object' &&
      value !== null &&
      Object.hasOwn(value, 'prototype'));
  if (reachesPrototype) return 'is not a known field';
  return checkValue(name) === null ? null : 'is not a valid name';
}

function checkValue(value: unknown): string | null {
  if (typeof value === 'number') return Number.isFinite(value) ? null : 'is too large a number';
  if (typeof value !== 'string') return null;
  if (value.includes('\0')) return 'must not contain the NUL character';
  return value.isWellFormed() ? null : 'must not contain an unpaired surrogate';
}
