import { create } from '@bufbuild/protobuf';
import { LockCode } from '@windlass/lock-wire';
import {
  AddMemberRequestSchema,
  AddMemberResponseSchema,
  RemoveMemberRequestSchema,
  RemoveMemberResponseSchema,
  StatusResponseSchema,
} from '@windlass/proto/lock/v1/cluster';
import { expect, it } from 'vitest';
import { LockFailure } from '../base/lock-failure.ts';
import type { MemberCalls } from '../services/cluster-service.ts';
import { createInternalContext } from '../services/stream-context.ts';
import { inBothGroups } from './both-groups.ts';

function createGroup(...initial: readonly string[]) {
  const group = { names: new Set(initial), hasLeader: true };
  const requireLeader = () => {
    if (!group.hasLeader) throw new LockFailure(LockCode.Unavailable, 'no leader');
  };
  const calls: MemberCalls = {
    status: async () =>
      create(StatusResponseSchema, { members: [...group.names].map((name) => ({ name })) }),
    addMember: async ({ name }) => {
      requireLeader();
      group.names.add(name);
      return create(AddMemberResponseSchema);
    },
    removeMember: async ({ name }) => {
      requireLeader();
      if (!group.names.delete(name)) throw new LockFailure(LockCode.NotFound, 'no such member');
      return create(RemoveMemberResponseSchema);
    },
  };
  return Object.assign(group, { calls });
}

function createRegion(...globalNames: readonly string[]) {
  const [own, global] = [createGroup('a'), createGroup(...globalNames)];
  const both = inBothGroups(own.calls, global.calls, 'east');
  const context = createInternalContext(60_000);
  return {
    global,
    members: () => [...own.names, ...global.names],
    add: () => both.addMember(create(AddMemberRequestSchema, { name: 'b' }), context),
    remove: () => both.removeMember(create(RemoveMemberRequestSchema, { name: 'b' }), context),
  };
}

it('reports a partial change, and completes it on a retry', async () => {
  const { add, global, members, remove } = createRegion('east/a', 'west/a');
  global.hasLeader = false;
  await expect(add()).rejects.toThrow(
    'b has joined its region, but not the global group (no leader). Retry this call.',
  );
  global.hasLeader = true;
  await add();
  expect(members()).toEqual(['a', 'b', 'east/a', 'west/a', 'east/b']);

  global.hasLeader = false;
  await expect(remove()).rejects.toThrow('b has left its region, but not');
  global.hasLeader = true;
  await remove();
  expect(members()).toEqual(['a', 'east/a', 'west/a']);
  await expect(remove()).rejects.toThrow('no such member');
});

it("doesn't add a new region to the global group", async () => {
  const { add, members } = createRegion('south/a', 'west/a');
  await add();
  expect(members()).toEqual(['a', 'b', 'south/a', 'west/a']);
});
