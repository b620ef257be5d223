/** A transfer of the leadership that isn't possible. */
import { status as codes } from '@grpc/grpc-js';
import { GrpcError } from '@windlass/grpc';
import { nodeClients } from '@windlass/lock-client/testing';
import { ErrorInfoSchema } from '@windlass/proto/google/rpc';
import { eventually, startLockmgr } from '@windlass/testkit';
import { expect, it } from 'vitest';

it('a leadership transfer fails in a single-node cluster, with the reason', async () => {
  await using cluster = await startLockmgr({ nodes: 1 });
  const { close, operators } = nodeClients((await cluster.leader()).address);
  const rejected = await eventually(async () => {
    const error: unknown = await operators
      .transferLeadership({}, { deadlineMs: 5_000 })
      .catch((reason: unknown) => reason);
    if (error instanceof GrpcError && error.codeName !== 'UNAVAILABLE') return error;
    throw new Error('the transfer must be rejected', { cause: error });
  });
  close();
  expect(rejected.code).toBe(codes.FAILED_PRECONDITION);
  expect(rejected.message).toContain('one voter');
  expect(rejected.detail(ErrorInfoSchema)?.reason).toBe('conflict');
});
