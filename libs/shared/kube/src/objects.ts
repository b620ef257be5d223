/** What calls take and return, besides the objects of @windlass/kube-model. */
import type { VersionInfo } from '@kubernetes/client-node';
import type { KubeObject } from '@windlass/kube-model';

/** An object to write, with any fields. The API server checks them, and rejects unknown ones. */
export type KubeInput = KubeObject & { readonly [field: string]: unknown };

/** RFC 6902, but only the operations that we use. */
export type JsonPatchOperation =
  | { readonly op: 'add' | 'replace' | 'test'; readonly path: string; readonly value: unknown }
  | { readonly op: 'remove'; readonly path: string };

export type KubeList<Kind extends KubeObject = KubeObject> = {
  readonly items: readonly Kind[];
  /** The version of the whole list. Every later change of an item has a higher one. */
  readonly resourceVersion: string;
  /** Opaque. Null on the last page. */
  readonly continue: string | null;
};

/** Response of the API server's /version. */
export type KubeVersion = Readonly<VersionInfo>;
