import type { KubeObject } from './objects.ts';

/** When anything but its status was last written. `nowMs` for an object that doesn't exist yet. */
export function getChangedAtMs({ metadata }: KubeObject, nowMs: number): number {
  const changes = (metadata.managedFields ?? []).flatMap(({ time, subresource }) =>
    time === undefined || subresource === 'status' ? [] : Date.parse(time),
  );
  return changes.length > 0 ? Math.max(...changes) : nowMs;
}
