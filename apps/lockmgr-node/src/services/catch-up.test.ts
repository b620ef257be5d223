import { create } from '@bufbuild/protobuf';
import { LockScope } from '@windlass/lock-wire';
import { type GetRequest, GetResponseSchema } from '@windlass/proto/lock/v1';
import { expect, it } from 'vitest';
import { LockCalls } from '../group/lock-calls.ts';
import { newMember } from '../testing/new-member.ts';
import { createCatchUp } from './catch-up.ts';
import { createInternalContext } from './stream-context.ts';

it("waits until the node has applied the leader's log", async () => {
  const { group, replica } = await newMember();
  const requests: GetRequest[] = [];
  const atLeader = (request: GetRequest) => {
    requests.push(request);
    return Promise.resolve(create(GetResponseSchema, { index: 50n }));
  };
  const catchUp = createCatchUp(new LockCalls(group), atLeader, LockScope.Global);
  let isDone = false;
  const caughtUp = catchUp('boss', createInternalContext(60_000)).finally(() => {
    isDone = true;
  });
  replica.machine.apply({ index: 49, term: 1 }, []);
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(isDone).toBe(false);
  replica.machine.apply({ index: 50, term: 1 }, []);
  await caughtUp;
  expect(requests).toMatchObject([{ key: 'boss', scope: LockScope.Global }]);
});
