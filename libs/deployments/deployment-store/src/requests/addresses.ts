/**
 * Ensures that only one deployment at a time uses an Ingress host and path.
 *
 * A row of `ingress_addresses` names the request that reserved the address last. Reservations are
 * never removed: the next request that wants the address checks whether that request still uses it.
 * So requests without an Ingress never touch the table.
 */
import { type DeploymentSpec, type IngressSpec, listAddresses } from '@windlass/deployment-model';
import { type Model, type Queryable } from '@windlass/postgres/sql';
import { isInScope, type Scope } from '@windlass/team-model';
import type { AddressTaken } from './requests.ts';

/**
 * Null if the request now has its addresses, or needs none. Otherwise, the first address that is
 * taken. Call this after locking the request, and before locking the user.
 *
 * For each address, one statement locks its row, and a second one looks for the holder. The second
 * statement has a new snapshot, so it sees the revision of a transaction that the first one waited
 * for. The rows stay locked until the commit. Add the revision in the same transaction, so that the
 * next request that gets the lock sees that the address is in use.
 */
export async function reserveAddresses(
  transaction: Queryable,
  scope: Scope,
  requestId: string,
  spec: DeploymentSpec,
  skipped: readonly string[] = [],
): Promise<AddressTaken | null> {
  let first: AddressTaken | null = null;
  // All requests lock in the same order, so they can't deadlock.
  const sorted = listWanted(spec, skipped).toSorted((a, b) => (a.address < b.address ? -1 : 1));
  for (const wanted of sorted) {
    const { address } = wanted;
    // The update changes nothing. It locks the row, and returns it.
    const [last] = await transaction.$queryRaw<Pick<Model.IngressAddress, 'requestId'>[]>`
      INSERT INTO ingress_addresses AS a (address, request_id) VALUES (${address}, ${requestId})
      ON CONFLICT (address) DO UPDATE SET request_id = a.request_id
      RETURNING request_id AS "requestId"`;
    if (last?.requestId === requestId) continue;
    const taken = await findHolder(transaction, scope, requestId, wanted);
    if (taken === null) {
      await transaction.ingressAddress.update({ where: { address }, data: { requestId } });
    }
    first ??= taken;
  }
  return first;
}

/** For dry runs. Null if no other request uses the address of the spec's ingress. */
export async function checkAddresses(
  target: Queryable,
  scope: Scope,
  requestId: string,
  spec: DeploymentSpec,
  skipped: readonly string[] = [],
): Promise<AddressTaken | null> {
  for (const wanted of listWanted(spec, skipped)) {
    const taken = await findHolder(target, scope, requestId, wanted);
    if (taken !== null) return taken;
  }
  return null;
}

function listWanted({ ingress }: DeploymentSpec, skipped: readonly string[]) {
  return listAddresses(ingress).filter(({ address }) => !skipped.includes(address));
}

async function findHolder(
  target: Queryable,
  scope: Scope,
  requestId: string,
  { address, field }: Pick<AddressTaken, 'address' | 'field'>,
): Promise<AddressTaken | null> {
  // The ingresses that the other request has or may still get: those of its last applied revision,
  // its open revisions and its dead letter.
  const uses = await target.$queryRaw<UseRow[]>`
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
     WHERE a.address = ${address} AND a.request_id <> ${requestId} AND x.released_at IS NULL`;
  const holder = uses.find((use) =>
    listAddresses(use.ingress).some((each) => each.address === address),
  );
  if (holder === undefined) return null;
  const identifier = isInScope(scope, holder) ? holder.identifier : null;
  return { kind: 'address-taken', address, field, identifier };
}

type UseRow = Pick<Model.DeploymentRequest, 'identifier' | 'userId' | 'namespace'> & {
  readonly ingress: IngressSpec;
};
