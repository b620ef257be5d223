/**
 * Adds a node to the regional and the global group with one call, or removes it from both. The node
 * that receives the call contacts the two leaders in turn. If the second step fails, the node is in
 * only one group, and a retry completes the change.
 */
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { toCallStatus, type UnaryContext } from '@windlass/grpc';
import { LockCode } from '@windlass/lock-wire';
import {
  AddMemberRequestSchema,
  RemoveMemberResponseSchema,
  StatusRequestSchema,
} from '@windlass/proto/lock/v1/cluster';
import { LockFailure } from '../base/lock-failure.ts';
import { forwardedKey } from '../services/access.ts';
import type { MemberCalls } from '../services/cluster-service.ts';
import { memberName } from './region-routes.ts';

const notFound: number = status.NOT_FOUND;

export function inBothGroups(own: MemberCalls, global: MemberCalls, region: string): MemberCalls {
  return {
    status: own.status,
    addMember: async (request, context) => {
      const added = await own.addMember(request, context);
      if (isForwarded(context)) return added;
      const name = memberName(region, request.name);
      const names = (await readMembers(global, context)).map((member) => member.name);
      // A new region changes the quorum, so an operator adds it (docs/locks/add-region.md).
      const isRegionMember = names.some((each) => each.startsWith(memberName(region, '')));
      if (!isRegionMember || names.includes(name)) return added;
      await global
        .addMember(create(AddMemberRequestSchema, { name }), context)
        .catch(throwPartialFailure(`${request.name} has joined its region`));
      return added;
    },
    removeMember: async (request, context) => {
      // A node has a different ID in each group.
      if (isForwarded(context) || request.id !== 0n) return own.removeMember(request, context);
      const name = memberName(region, request.name);
      const isGlobal = (await readMembers(global, context)).some((each) => each.name === name);
      const removed = await own.removeMember(request, context).catch(async (error: unknown) => {
        if (!isGlobal || toCallStatus(error).code !== notFound) throw error;
        return create(RemoveMemberResponseSchema, { members: await readMembers(own, context) });
      });
      if (!isGlobal) return removed;
      await global
        .removeMember({ ...request, name }, context)
        .catch(throwPartialFailure(`${request.name} has left its region`));
      return removed;
    },
  };
}

function isForwarded({ metadata }: UnaryContext): boolean {
  return metadata.get(forwardedKey).length > 0;
}

/** Reads the members from the leader, or else from this node. Empty if there is no group yet. */
async function readMembers(group: MemberCalls, context: UnaryContext) {
  const own = await group.status(create(StatusRequestSchema, { withLeader: true }), context);
  return (own.leader ?? own).members;
}

function throwPartialFailure(done: string): (error: unknown) => never {
  return (error) => {
    const message = `${done}, but not the global group (${toCallStatus(error).details}). Retry this call.`;
    throw new LockFailure(LockCode.Unavailable, message);
  };
}
