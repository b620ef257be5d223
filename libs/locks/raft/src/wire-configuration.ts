/** Converts configurations to and from Configuration in raft.proto. Next: wire-message.ts. */
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { type Result, toNumbers, toSafeNumber, tryDecode } from '@windlass/base';
import {
  ConfigurationSchema,
  type Configuration as Message,
} from '@windlass/proto/lock/internal/v1/raft';
import { memberIds } from './configuration.ts';
import type { Configuration, NodeId } from './types.ts';

export function encodeConfiguration(configuration: Configuration): Uint8Array {
  return toBinary(ConfigurationSchema, toConfigurationMessage(configuration));
}

/** Returns an error for invalid protobuf and for inconsistent configurations. */
export function decodeConfiguration(bytes: Uint8Array): Result<Configuration, Error> {
  return tryDecode(() => fromConfigurationMessage(fromBinary(ConfigurationSchema, bytes)));
}

export function toConfigurationMessage({
  voters,
  outgoing,
  learners,
  members,
}: Configuration): Message {
  return create(ConfigurationSchema, {
    voters: voters.map(BigInt),
    outgoing: outgoing.map(BigInt),
    learners: learners.map(BigInt),
    members: members.map((member) => ({ ...member, id: BigInt(member.id) })),
  });
}

/** @throws if it is missing or inconsistent */
export function fromConfigurationMessage(
  message: Message = create(ConfigurationSchema),
): Configuration {
  const configuration: Configuration = {
    voters: message.voters.map(toSafeNumber),
    outgoing: message.outgoing.map(toSafeNumber),
    learners: message.learners.map(toSafeNumber),
    members: message.members.map(toNumbers),
  };
  if (!isValid(configuration)) throw new Error('a configuration is inconsistent');
  return configuration;
}

/** There is a voter, all lists are sorted, no learner votes, and each ID has its member. */
function isValid(configuration: Configuration): boolean {
  const { voters, outgoing, learners, members } = configuration;
  const ids = memberIds(configuration);
  return (
    voters.length > 0 &&
    isAscending(voters) &&
    isAscending(outgoing) &&
    isAscending(learners) &&
    !learners.some((id) => voters.includes(id) || outgoing.includes(id)) &&
    members.length === ids.length &&
    members.every((member, position) => member.id === ids[position])
  );
}

function isAscending(ids: readonly NodeId[]): boolean {
  let last = 0;
  for (const id of ids) {
    if (id <= last) return false;
    last = id;
  }
  return true;
}
