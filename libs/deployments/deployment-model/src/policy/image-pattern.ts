/**
 * Patterns for the list of allowed images. A pattern has a registry and a repository, written as in
 * an image name (`nginx` is `docker.io/library/nginx`), but no tag or digest.
 *
 * - `*` stands for any characters except a slash.
 * - `**` as the last part stands for one or more parts.
 * - All other characters stand for themselves. The case doesn't matter in the registry.
 *
 * | pattern | allows | doesn't allow |
 * |---|---|---|
 * | `nginx` | `nginx:1.27`, `docker.io/library/nginx@sha256:…` | `acme/nginx`, `ghcr.io/nginx` |
 * | `acme/*` | `acme/web:1`, `docker.io/acme/web` | `acme/tools/web`, `ghcr.io/acme/web` |
 * | `ghcr.io/acme/**` | `ghcr.io/acme/web`, `ghcr.io/acme/tools/web` | `ghcr.io/acme2/web` |
 * | `registry.example.com:5000/**` | all images there | `registry.example.com/web` |
 * | `*.pkg.dev/acme/**` | `europe-docker.pkg.dev/acme/web` | `pkg.dev/acme/web` |
 */
import { type ImageReference, splitName } from './image-reference.ts';
import { matchesWildcard } from './wildcard.ts';

/** Validates a pattern from the settings. Returns the error, or null if it is valid. */
export function checkImagePattern(pattern: string): string | null {
  const parts = pattern.split('/');
  if (parts.some((part) => part === '')) return 'must not have an empty part between slashes';
  if (pattern.includes('@')) return 'must not contain a digest';
  if (parts.at(-1)?.includes(':') === true) {
    return 'must not contain a tag (a registry with a port needs a path, such as /**)';
  }
  if (parts.slice(0, -1).some((part) => part.includes('**'))) {
    return 'can only have ** as the last part';
  }
  if (parts.at(-1)?.includes('**') === true && parts.at(-1) !== '**') {
    return 'must not combine ** with other characters';
  }
  if (!/^[A-Za-z0-9_.*:/[\]-]+$/.test(pattern))
    return 'contains a character that image names never have';
  return parts.length === 1 && parts[0] === '**'
    ? 'must have a registry before ** (to allow all images, leave the list empty)'
    : null;
}

/** True if the pattern allows the image. The tag and digest don't matter. */
export function matchesImage(pattern: string, image: ImageReference): boolean {
  const expected = splitName(pattern);
  return (
    matchesWildcard(expected.registry, image.registry) &&
    matchesPath(expected.repository.split('/'), image.repository.split('/'))
  );
}

function matchesPath(expected: readonly string[], parts: readonly string[]): boolean {
  const endsWithWildcard = expected.at(-1) === '**';
  const fixed = endsWithWildcard ? expected.slice(0, -1) : expected;
  const longEnough = endsWithWildcard ? parts.length > fixed.length : parts.length === fixed.length;
  return (
    longEnough && fixed.every((pattern, index) => matchesWildcard(pattern, parts[index] ?? ''))
  );
}
