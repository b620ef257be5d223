/**
 * Ensures that only one deployment at a time uses an Ingress host and path.
 *
 * A row of `ingress_addresses` names the request that claimed the address last. Claims are never
 * released: the next claim checks whether that request still uses the address. So requests without
 * an Ingress never touch the table.
 */
import { type DeploymentSpec, type IngressSpec, ingressAddress } from '@windlass/deployment-model';
import { isInScope, type Scope } from '@windlass/postgres';
import { type Model, type Queryable, queryOne } from '@windlass/postgres/sql';
import type { AddressTaken } from './requests.ts';

/**
 * Null if the request now has the address, or needs none. The address stays locked, so add the
 * revision in the same transaction. Call this after locking the request, and before locking the
 * user.
 */
export async function claimAddress(
  transaction: Queryable,
  scope: Scope,
  requestId: string,
  spec: DeploymentSpec,
): Promise<AddressTaken | null> {
  if (spec.ingress === undefined) return null;
  const address = ingressAddress(spec.ingress);
  const last = await queryOne<Pick<Model.IngressAddress, 'requestId'>>(
    transaction,
    lockStatement,
    address,
    requestId,
  );
  if (last?.requestId === requestId) return null;
  const taken = await checkAddress(transaction, scope, requestId, spec);
  if (taken === null) {
    await transaction.ingressAddress.update({ where: { address }, data: { requestId } });
  }
  return taken;
}

/** Like `claimAddress`, but without the claim. */
export async function checkAddress(
  target: Queryable,
  scope: Scope,
  requestId: string,
  { ingress }: DeploymentSpec,
): Promise<AddressTaken | null> {
  if (ingress === undefined) return null;
  const address = ingressAddress(ingress);
  const uses = await target.$queryRawUnsafe<UseRow[]>(usesStatement, address, requestId);
  const holder = uses.find((use) => ingressAddress(use.ingress) === address);
  if (holder === undefined) return null;
  const identifier = isInScope(scope, holder) ? holder.identifier : null;
  return { kind: 'address-taken', address, identifier };
}

/** The update changes nothing. It locks the row, and returns it. */
const lockStatement = `
INSERT INTO ingress_addresses AS a (address, request_id) VALUES ($1, $2)
ON CONFLICT (address) DO UPDATE SET request_id = a.request_id
RETURNING request_id AS "requestId"`;

type UseRow = Pick<Model.DeploymentRequest, 'identifier' | 'userId' | 'namespace'> & {
  readonly ingress: IngressSpec;
};

/**
 * The ingresses that the other request has or may still get: those of its last applied revision,
 * its open revisions and its dead letter.
 */
const usesStatement = `
SELECT q.identifier, q.user_id AS "userId", q.namespace, r.spec -> 'ingress' AS ingress
  FROM ingress_addresses a
  JOIN deployment_requests q ON q.id = a.request_id
  JOIN identifiers x ON x.identifier = q.identifier AND x.request_id = q.id
  JOIN LATERAL (
    (SELECT spec FROM revisions
      WHERE identifier = q.identifier AND request_id = q.id AND status = 'SUCCESS'
      ORDER BY revision DESC
      LIMIT 1)
    UNION ALL
    SELECT spec FROM revisions WHERE identifier = q.identifier AND status = 'OPEN'
    UNION ALL
    SELECT spec FROM revisions
     WHERE identifier = q.identifier AND revision = q.revision AND q.dead_lettered
  ) r ON r.spec ? 'ingress'
 WHERE a.address = $1 AND a.request_id <> $2 AND x.released_at IS NULL`;
