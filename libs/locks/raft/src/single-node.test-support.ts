/** One node on its own. The test plays the other nodes, and writes their messages. */
import { assert, seededRandom } from '@windlass/base';
import {
  type Entry,
  EntryKind,
  type Message,
  MessageKind,
  Raft,
  RaftRole,
  type RaftStart,
} from './index.ts';
import { newMessage } from './messages.ts';
import { buildConfiguration } from './node.test-support.ts';

type Found = {
  readonly voters?: readonly number[];
  readonly term?: number;
  readonly votedFor?: number;
  readonly commit?: number;
  readonly entries?: readonly Entry[];
  readonly graceTicks?: number;
};

/** Starts node 1, by default in a cluster of nodes 1, 2 and 3. */
export function start(found: Found, seed = 1): Raft {
  const { voters = [1, 2, 3], term = 0, votedFor = 0, commit = 0, entries = [] } = found;
  const begin: RaftStart = {
    hardState: { term, votedFor, commit },
    snapshot: { index: 0, term: 0, configuration: buildConfiguration(voters) },
    entries,
    applied: 0,
  };
  const settings = {
    id: 1,
    electionTicks: 10,
    graceTicks: found.graceTicks ?? 0,
    heartbeatTicks: 2,
    appendBytesMax: 4096,
    inflightMessagesMax: 16,
    inflightBytesMax: 65_536,
    uncommittedBytesMax: 65_536,
    random: seededRandom(seed),
  };
  return new Raft(settings, begin);
}

/** Runs the node until it has nothing left to do. Returns all messages that it sent. */
export function settle(node: Raft): readonly Message[] {
  const sent: Message[] = [];
  while (node.hasReady()) {
    const { messages, persist } = node.ready();
    sent.push(...messages);
    if (persist !== null) node.persisted();
  }
  return sent;
}

export function candidate(found: Found = {}): Raft {
  const node = start(found);
  node.campaign();
  settle(node);
  node.step({ ...newMessage(MessageKind.PreVoteResponse, 2, 1, 1) });
  settle(node);
  assert(node.role === RaftRole.Candidate, 'it has won the pre-vote');
  return node;
}

/** The leader of term 1. Its first entry is only on its own disk. */
export function elected(found: Found = {}): Raft {
  const node = candidate(found);
  node.step({ ...newMessage(MessageKind.VoteResponse, 2, 1, 1) });
  assert(node.role === RaftRole.Leader, 'it has won the election');
  settle(node);
  return node;
}

export function entry(index: number, term: number, length = 1): Entry {
  return { index, term, kind: EntryKind.Command, data: new Uint8Array(length) };
}

export function append(
  term: number,
  index: number,
  logTerm: number,
  entries: readonly Entry[],
): Message {
  return { ...newMessage(MessageKind.Append, 2, 1, term), index, logTerm, entries };
}

export function voteFrom(from: number, term: number): Message {
  return { ...newMessage(MessageKind.Vote, from, 1, term), index: 9, logTerm: term - 1 };
}
