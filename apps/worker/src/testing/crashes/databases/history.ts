/** Remembers what the final state doesn't show. `observe` must be called after every change. */
import type { ClusterObject } from '@windlass/database-model';
import { isInitializing } from './cloudnative-pg-model.ts';
import { getName } from './controller.ts';

export type History = {
  /** By `Kind/name`: the uid of each object that has had the name. */
  readonly uids: Map<string, Set<string>>;
  /** By `Kind/name`: each password of a Secret, oldest first. */
  readonly passwords: Map<string, string[]>;
  /** By uid: the name of each volume claim that has held a complete copy of the data. */
  readonly volumes: Map<string, string>;
};

type Secret = ClusterObject & { readonly data?: { readonly password?: string } };

export function toId(object: ClusterObject): string {
  return `${object.kind}/${getName(object)}`;
}

export function observe(history: History, objects: readonly Secret[]): void {
  for (const object of objects) {
    const id = toId(object);
    const { uid = '' } = object.metadata;
    history.uids.set(id, (history.uids.get(id) ?? new Set<string>()).add(uid));
    if (object.kind === 'PersistentVolumeClaim' && !isInitializing(object))
      history.volumes.set(uid, getName(object));
    const password = object.data?.password;
    const earlier = history.passwords.get(id) ?? [];
    if (password !== undefined && password !== earlier.at(-1))
      history.passwords.set(id, [...earlier, password]);
  }
}
