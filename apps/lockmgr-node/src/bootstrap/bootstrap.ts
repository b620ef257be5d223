/**
 * Bootstraps a node with an empty disk. It probes the configured peers until it can form a cluster
 * with them, or finds one to join. See decide.ts.
 */

import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { pause } from '@windlass/base';
import { type FormRequest, FormRequestSchema } from '@windlass/proto/lock/internal/v1/raft';
import { type Configuration, type Member } from '@windlass/raft';
import type { Log } from '@windlass/telemetry';
import { VersionRejectedError } from '../base/machine-versions.ts';
import { type PeerAddress } from '../base/settings.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import { type BootstrapStep, nextBootstrapStep, type ProbedNode } from './decide.ts';
import { computeTokenFloor } from './initial-state.ts';

/** Interval between two rounds. */
const roundMs = 200;

/** A running node responds immediately. */
const probeDeadlineMs = 1_000;

/** The peer writes its initial state to disk, with several syncs, before it responds. */
const formDeadlineMs = 10_000;

/** A quorum must write the new learner to the log. */
const joinDeadlineMs = 5_000;

/**
 * Only returned if this node's version is too old. Retries can't help: the cluster's version never
 * decreases.
 */
const versionTooOldStatus: number = status.FAILED_PRECONDITION;

/** A waiting node logs the reason once in this many rounds. */
const logEveryRounds = 25;

type BootstrapDeps = {
  readonly self: Member;
  /** Newest version of the lock machine that this binary supports. */
  readonly machineVersionMax: number;
  /** All other initial members. An address is '' while it is unknown. */
  readonly others: () => Promise<readonly PeerAddress[]>;
  readonly calls: PeerCalls;
  readonly log: Log;
  readonly signal: AbortSignal;
  readonly nowMs: () => number;
  /** LOCK_TOKEN_FLOOR of this node. */
  readonly tokenFloor: number;
  readonly newClusterId: () => number;
  /** True once this node is part of a cluster, even if another node has added it. */
  readonly isMember: () => boolean;
  /** True once this node has the cluster's state: the initial state, or a leader's snapshot. */
  readonly hasState: () => boolean;
  /** Makes this node a member of a new cluster. Returns false if it is already a member. */
  readonly form: (request: FormRequest) => Promise<boolean>;
  /** Makes this node a member of an existing cluster, which sends it all data. */
  readonly startEmpty: (clusterId: number) => Promise<void>;
  /** Called in each round, with the leader's address according to the peers, or ''. */
  readonly onLeader: (address: string) => void;
};

/**
 * Resolves when this node has the state of its cluster, or the signal aborts. Until then, it may
 * have to rejoin: a Join request from before the disk was lost can arrive late, and replace the new
 * ID with the old one.
 *
 * @throws VersionRejectedError if the cluster runs a version that this binary doesn't support
 */
export async function becomeMember(deps: BootstrapDeps): Promise<void> {
  const { hasState, isMember, log, signal } = deps;
  let proposal: FormRequest | null = null;
  for (let round = 0; !hasState() && !signal.aborted; round += 1) {
    const others = await deps.others();
    const shouldLog = round % logEveryRounds === 0;
    const probed = await probeAll(deps, others, shouldLog);
    deps.onLeader(
      probed.find(({ response }) => response?.leaderAddress)?.response?.leaderAddress ?? '',
    );
    const step = nextBootstrapStep(deps.self.name, probed);
    if (shouldLog) logStep(log, step);
    // A member must not form a second cluster. It waits for its peers instead.
    if (step.kind === 'form' && !isMember()) {
      // The operator may have set the floor on any node, or in any region.
      const floors = probed.map(({ response }) => response?.tokenFloor ?? 0);
      const floor = Math.max(deps.tokenFloor, ...floors);
      // A retry must be for the same cluster, unless a node has a new ID or a higher floor.
      if (
        proposal === null ||
        !includesVoters(proposal, step.others) ||
        proposal.tokenFloor < floor
      ) {
        proposal = createProposal(deps, step.others, floor, getLatestClockMs(deps, probed));
      }
      if (await formClusterWith(deps, others, proposal)) return;
    } else if (step.kind === 'start-empty') {
      // The peers accepted this node's proposal, but their responses timed out. Install the initial
      // state, so that this node can become the leader too.
      if (proposal !== null && Number(proposal.clusterId) === step.clusterId) {
        await deps.form(proposal);
        return;
      }
      await deps.startEmpty(step.clusterId);
    } else if (step.kind === 'join' && (await join(deps, step, shouldLog))) {
      await deps.startEmpty(step.clusterId);
    }
    await pause(roundMs, signal);
  }
}

async function probeAll(
  { calls, log, self }: BootstrapDeps,
  others: readonly PeerAddress[],
  shouldLog: boolean,
): Promise<readonly ProbedNode[]> {
  const request = { name: self.name, memberId: BigInt(self.id) };
  return Promise.all(
    others.map(async ({ address, name }) => {
      if (address === '') return { name, address, response: null };
      const probed = await calls.probe(address, request, probeDeadlineMs);
      if (!probed.ok) return { name, address, response: null };
      // With a wrong address in the settings or in DNS, one node would count as two.
      const { name: actualName } = probed.value;
      if (actualName !== name) {
        if (shouldLog)
          log.warn('other_node_responds', { node: name, address, answering: actualName });
        return { name, address, response: null };
      }
      const { advertisedAddress, clusterId, leaderAddress, listsAsker, memberId } = probed.value;
      return {
        name,
        address: advertisedAddress || address,
        response: {
          clusterId: Number(clusterId),
          memberId: Number(memberId),
          leaderAddress,
          listsUs: listsAsker,
          tokenFloor: Number(probed.value.tokenFloor),
          nowMs: Number(probed.value.nowMs),
        },
      };
    }),
  );
}

/** A clock that is behind could repeat the tokens of an earlier cluster. */
function getLatestClockMs({ nowMs }: BootstrapDeps, probed: readonly ProbedNode[]): number {
  return Math.max(nowMs(), ...probed.map(({ response }) => response?.nowMs ?? 0));
}

function createProposal(
  deps: BootstrapDeps,
  others: readonly Member[],
  floor: number,
  nowMs: number,
): FormRequest {
  const { newClusterId, self } = deps;
  const members = [self, ...others].toSorted((left, right) => left.id - right.id);
  return create(FormRequestSchema, {
    clusterId: BigInt(newClusterId()),
    configuration: {
      voters: members.map(({ id }) => BigInt(id)),
      members: members.map(({ address, id, name }) => ({ id: BigInt(id), name, address })),
    },
    tokenFloor: BigInt(computeTokenFloor(nowMs, floor)),
  });
}

function includesVoters({ configuration }: FormRequest, others: readonly Member[]): boolean {
  return others.every(({ id }) => configuration?.voters.includes(BigInt(id)) === true);
}

/** Sends the proposal to the peers first. This node joins only after all of them accept it. */
async function formClusterWith(
  deps: BootstrapDeps,
  others: readonly PeerAddress[],
  proposal: FormRequest,
): Promise<boolean> {
  const { calls, log, signal } = deps;
  for (const { address, name } of others) {
    const formed = await calls.form(address, proposal, formDeadlineMs, signal);
    if (formed.ok && formed.value.accepted) continue;
    log.warn('cluster_not_formed', { node: name, accepted: formed.ok });
    return false;
  }
  return deps.form(proposal);
}

async function join(
  { calls, log, machineVersionMax, self, signal }: BootstrapDeps,
  step: Extract<BootstrapStep, { kind: 'join' }>,
  shouldLog: boolean,
): Promise<boolean> {
  const { address, clusterId } = step;
  const member = { id: BigInt(self.id), name: self.name, address: self.address };
  const request = { clusterId: BigInt(clusterId), member, machineVersionMax };
  const joined = await calls.join(address, request, joinDeadlineMs, signal);
  if (joined.ok) return true;
  if (signal.aborted) return false;
  if (joined.error.code === versionTooOldStatus)
    throw new VersionRejectedError(address, joined.error);
  if (shouldLog) log.warn('cluster_not_joined', { address, error: joined.error });
  return false;
}

function logStep(log: Log, step: BootstrapStep): void {
  switch (step.kind) {
    case 'wait':
      log.info('cluster_awaited', { missing: step.missing });
      return;
    case 'form':
      log.info('cluster_forming', { nodes: step.others.length + 1 });
      return;
    case 'join':
      log.info('cluster_joining', { clusterId: step.clusterId, address: step.address });
      return;
    case 'start-empty':
      log.info('cluster_found', { clusterId: step.clusterId });
      return;
    default:
      step satisfies never;
  }
}

export function toConfiguration({ configuration }: FormRequest): Configuration {
  return {
    voters: (configuration?.voters ?? []).map(Number),
    outgoing: [],
    learners: [],
    members: (configuration?.members ?? []).map(({ address, id, name }) => ({
      id: Number(id),
      name,
      address,
    })),
  };
}
