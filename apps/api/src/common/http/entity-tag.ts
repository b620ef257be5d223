/**
 * ETags of requests, deployments and databases (RFC 9110, sections 8.8.3 and 13.1).
 *
 * The ETag of a request is its version: `"7"`. A deployment's ETag also has the resource version in
 * the cluster: `"7.81234"`, so it changes with either of them. If-Match compares only the first
 * part. It protects against changes by other users, while the resource version changes many times a
 * second during a rollout.
 */

/** Versions are counters. Up to 15 digits are exact in a JavaScript number. */
const tagPattern = /^"(\d{1,15})(?:\.\d{1,20})?"$/;
const tagListPattern = /^\s*(?:W\/)?"[\x21\x23-\x7e]*"(?:\s*,\s*(?:W\/)?"[\x21\x23-\x7e]*")*\s*$/;

/** @param observed changes with the state in the cluster; null: the version is enough */
export function entityTag(version: number, observed: string | number | null = null): string {
  return observed === null ? `"${version}"` : `"${version}.${observed}"`;
}

/**
 * The versions in a list of tags. If-Match uses the strong comparison, so weak tags are left out,
 * and so are tags that this API never sends. Null if the list is malformed.
 */
export function parseIfMatch(header: string): readonly number[] | null {
  if (!tagListPattern.test(header)) return null;
  return splitTags(header).flatMap((tag) => {
    const version = tagPattern.exec(tag)?.[1];
    return version === undefined ? [] : [Number(version)];
  });
}

/** True if If-None-Match contains the tag (weak comparison). The response is then 304. */
export function matchesNone(header: string | undefined, tag: string): boolean {
  if (header === undefined) return false;
  if (header.trim() === '*') return true;
  return splitTags(header).some((candidate) => candidate.replace(/^W\//, '') === tag);
}

function splitTags(header: string): readonly string[] {
  return header.split(',').map((tag) => tag.trim());
}
