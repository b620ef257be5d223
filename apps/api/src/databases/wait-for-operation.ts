/** `?wait=ended`: delays the response until operations have ended. */
import type { DatabaseOperation, DatabaseStore } from '@windlass/database-store';
import { isTransient } from '@windlass/errors';
import type { FastifyRequest } from 'fastify';
import { getCurrentScope } from '../http/caller.ts';
import { accessLost } from '../use-cases/errors.ts';
import type { WaitSlot } from '../use-cases/wait-slots.ts';
import type { OperationWaitQuery } from './schemas/parameters.ts';

/**
 * Waits until the operation has ended or the timeout is over, and returns its current state.
 * Returns at once without `wait`, or if `reserve` returns null.
 */
export async function waitForOperation(
  databases: Pick<DatabaseStore, 'getOperation'>,
  request: FastifyRequest,
  operation: DatabaseOperation,
  query: OperationWaitQuery,
  reserve: () => WaitSlot | null,
): Promise<DatabaseOperation> {
  const [current] = await waitForOperations(databases, request, [operation], query, reserve);
  return current ?? operation;
}

/** The same for several operations of one database, in their order. */
export async function waitForOperations(
  databases: Pick<DatabaseStore, 'getOperation'>,
  { caller, signal }: FastifyRequest,
  operations: readonly DatabaseOperation[],
  { wait, timeoutSeconds = 0 }: OperationWaitQuery,
  reserve: () => WaitSlot | null,
): Promise<readonly DatabaseOperation[]> {
  const first = operations.find(({ endedAt }) => endedAt === null);
  const slot = wait === undefined || first === undefined ? null : reserve();
  if (first === undefined || slot === null) return operations;
  const current = [...operations];
  const readAgain = async ({ id }: DatabaseOperation) => {
    const read = await databases.getOperation(getCurrentScope(caller), id);
    if (read === null) throw accessLost();
    return read;
  };
  const isDone = async () => {
    for (const [index, operation] of current.entries()) {
      if (operation.endedAt !== null) continue;
      const read = await nullIfUnavailable(readAgain(operation));
      current[index] = read ?? operation;
      // The others wait behind this one.
      if (read === null || read.endedAt === null) return false;
    }
    return true;
  };
  const { expiresAtMs } = caller;
  await slot.wait({ identifier: first.database, isDone, timeoutSeconds, expiresAtMs, signal });
  return current;
}

/** For reads after an operation was accepted. An error would make the client send it again. */
export function nullIfUnavailable<Value>(read: Promise<Value>): Promise<Value | null> {
  return read.catch((error: unknown) => {
    if (isTransient(error)) return null;
    throw error;
  });
}
