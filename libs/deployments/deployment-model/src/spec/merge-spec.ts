/** Applies a JSON Merge Patch (RFC 7396) to a spec, as the API does for PATCH. */
import { isObject } from '@windlass/base';

/**
 * Objects are merged member by member, null removes a member, and all other values (also lists) replace
 * it. The inputs aren't changed. The result is built from entries, so that `__proto__` is a member like any other.
 *
 * A patch can remove required fields or add invalid ones, so the caller must validate the result.
 */
export function applyMergePatch(target: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch;
  const merged = new Map(isObject(target) ? Object.entries(target) : []);
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) merged.delete(name);
    else merged.set(name, applyMergePatch(merged.get(name), value));
  }
  return Object.fromEntries(merged);
}
