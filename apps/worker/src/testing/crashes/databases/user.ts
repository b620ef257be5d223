/** The user of one database. Requests go through the API's check for conflicts, and the real store. */
import { newUuid, required } from '@windlass/base';
import {
  type DatabaseSpec,
  type Driver,
  findConflict,
  OperationType,
  toResourceKey,
} from '@windlass/database-model';
import {
  createDatabaseStore,
  type DatabaseOperation,
  type DatabaseRecord,
  enqueueOperation,
  lockDatabase,
  type PlannedOperation,
  readQueue,
  updateByPut,
} from '@windlass/database-store';
import { createDeploymentStores } from '@windlass/deployment-store';
import type { KubeClient } from '@windlass/kube';
import type { Postgres } from '@windlass/postgres';
import { alice, everything, firstPage } from '@windlass/postgres/testing';

export const resourceName = 'orders-abc12';

const accepting = {
  scope: everything,
  actor: alice,
  key: null,
  payloadHash: '',
  quota: { databasesMax: 0, storageBytesMax: 0 },
  deadlineMs: 900_000,
  openOperationsMax: 10,
  traceparent: null,
};

type UserInput = {
  readonly postgres: Postgres;
  readonly kube: KubeClient;
  readonly namespace: string;
  readonly driver: Driver;
  readonly spec: DatabaseSpec;
};

/** What the user is told. The operations are in the order of their acceptance. */
export type UserView = {
  readonly database: DatabaseRecord;
  readonly operations: readonly DatabaseOperation[];
};

export type User = ReturnType<typeof createUser>;

export function createUser(input: UserInput) {
  const { postgres, namespace } = input;
  const store = createDatabaseStore(postgres);
  /** An adoption makes a new record. */
  let id = '';

  async function listOperations(): Promise<readonly DatabaseOperation[]> {
    return (await store.listOperations(everything, id, {}, firstPage)).items.toReversed();
  }

  /** False if the request is rejected. */
  async function request(planned: PlannedOperation): Promise<boolean> {
    if (planned.type === OperationType.Create || planned.type === OperationType.Adopt) {
      id = await createRecord(input, planned.type);
      return true;
    }
    return store.transaction(async (tx) => {
      const database = await lockDatabase(tx, everything, id);
      if (database === null) return false;
      const queue = await readQueue(tx, database);
      if (planned.type === OperationType.Recreate && database.status === 'deleted') {
        const plan = { spec: database.spec, operations: [planned] };
        return (await updateByPut(tx, accepting, queue, plan)).kind === 'accepted';
      }
      if (findConflict(planned, queue.projected) !== null) return false;
      return (await enqueueOperation(tx, accepting, queue, planned)).kind === 'accepted';
    });
  }

  /** Tries to cancel all unsettled operations. False if it is too late for each of them. */
  async function cancel(): Promise<boolean> {
    const outcomes = [];
    for (const operation of (await listOperations()).filter(({ isSettled }) => !isSettled))
      outcomes.push(await store.cancelOperation(everything, operation.id, alice));
    return outcomes.some(({ kind }) => kind === 'accepted');
  }

  return {
    key: toResourceKey({ name: resourceName, namespace }),
    request,
    cancel,
    listOperations,
    readView: async (): Promise<UserView> => ({
      database: required(await store.getDatabase(everything, id), 'the database'),
      operations: await listOperations(),
    }),
  };
}

async function createRecord(
  { postgres, kube, namespace, driver, spec }: UserInput,
  type: 'create' | 'adopt',
): Promise<string> {
  const key = { namespace, name: resourceName };
  const resource = type === OperationType.Adopt ? await kube.get(driver.resource, key) : null;
  const { uid = '', generation = 0 } = resource?.metadata ?? {};
  const adoption = { adopted: { uid, generation, isForeign: false }, ownerId: alice.userId };
  const outcome = await createDatabaseStore(postgres).createDatabase({
    ...accepting,
    name: `orders.${namespace}`,
    namespace,
    resourceName,
    engine: driver.engine,
    operator: driver.operator,
    spec,
    deletionProtection: false,
    ...(resource !== null && { adoption }),
  });
  if (outcome.kind !== 'accepted') throw new Error(`The ${type} operation is ${outcome.kind}.`);
  return outcome.database.id;
}

/** A deployment whose pods read this Secret. Returns a function that counts its restarts. */
export async function deployDependent(
  postgres: Postgres,
  namespace: string,
  secret: string,
): Promise<() => Promise<number>> {
  const { requests } = createDeploymentStores(postgres);
  const id = newUuid();
  await requests.acceptRequest({
    ...accepting,
    id,
    idempotencyKey: id,
    payloadHash: 'a'.repeat(64),
    identifier: `shop.${namespace}`,
    namespace,
    spec: { image: 'shop:1', replicas: 1, envFrom: [{ secretRef: { name: secret } }] },
    quota: { deploymentsMax: 0, replicasMax: 0 },
  });
  return async () => required(await requests.getRequest(everything, id), 'a request').revision - 1;
}
