/** What a request is about. Read next: ../../tenancy/authorization/find-target.ts, which finds it. */
import type { ResourceIdentity } from '@windlass/team-model';
import { chooseNamespace } from '../use-cases/names.ts';

export type Target = {
  /**
   * The name or ID that use cases get. It is what the client has sent, except that the other form of
   * a name becomes the stored one: `web.shop` becomes `web`, if it was created as `web` in `shop`.
   * A secret is `NAMESPACE/NAME`, and a preview `POOL/NAME`. Empty if the request names nothing.
   */
  readonly name: string;
  /**
   * Where the request takes effect. The caller may have no access to it. Null if the request names
   * no namespace, creates nothing, and the caller can see no such resource.
   */
  readonly namespace: string | null;
  /** The deployment or database, if there is one that the caller can see. */
  readonly resource: ResourceIdentity | null;
  /** The one that the caller can't see. Only for the audit trail: no response may depend on it. */
  readonly hiddenResource: ResourceIdentity | null;
  /** For a copy of a database: the one that it is restored from. */
  readonly source?: Target;
};

/**
 * The body of a request that can create its target. If the client has written `web.shop`, and the
 * stored name is `web`, the body gets that namespace, because the name no longer has it.
 *
 * @throws WindlassError `validation-failed` if the name and the body have different namespaces
 */
export function keepNamespace<Body extends { readonly namespace?: string }>(
  written: string,
  { target, body }: { readonly target: Target; readonly body: Body },
): Body {
  if (target.name === written) return body;
  const namespace = chooseNamespace(written, body.namespace);
  return namespace === undefined ? body : { ...body, namespace };
}
