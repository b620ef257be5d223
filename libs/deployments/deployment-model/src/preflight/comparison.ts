/** All that a rule gets to see. It contains no spec, so a rule can't depend on a spelling. */
import type { PlannedCall } from '../changes/objects.ts';
import { toMergedDeployment } from '../changes/plan-dependents.ts';
import { findOwnRoute } from '../changes/route-row.ts';
import { type DeploymentSpec, toDeployment } from '../spec/index.ts';
import { readRestored } from '../spec/operation-change.ts';
import { applyCall } from './apply-call.ts';
import { stopsAllPods } from './stops-all-pods.ts';
import type { Proposal, Risk, Surroundings, Warning } from './types.ts';
import { listUndoneEdits, type UndoneEdit } from './undone-edits.ts';
import { type IncomingCall, listIncomingCalls } from './usage/callers.ts';
import { type Demand, toDemand } from './usage/demand.ts';
import { type Room, toRoom } from './usage/room.ts';
import { noUsage, toUsage, type Usage } from './usage/usage.ts';

export type Comparison = {
  /** Empty for a new deployment. */
  readonly before: Usage;
  readonly after: Usage;
  /** When the pods were last healthy. Empty if they never were, or if no rule needs it. */
  readonly lastHealthy: Usage;
  readonly isRollback: boolean;
  /** Whether the ready pods stop before a new one is ready. */
  readonly stopsAllPods: boolean;
  readonly undoneEdits: readonly UndoneEdit[];
  readonly incomingCalls: readonly IncomingCall[];
  /** Null if nothing changes. */
  readonly demand: Demand | null;
  readonly namespace: string;
} & Room &
  Pick<
    Surroundings,
    'allowedHosts' | 'hostsOfOtherTeams' | 'expectsIngressAddress' | 'reported' | 'nowMs'
  >;

/** With a risk, the change is refused unless it accepts that risk. */
export type Finding = Warning & {
  readonly risk?: Risk | undefined;
  /** Only for the refusal. It replaces the usual explanation of the risk. */
  readonly advice?: Advice;
};

export type Advice = {
  readonly text: string;
  /** Set if the user may want a rollback for this very effect, such as `the claim uploads`. */
  readonly returnsTo?: string;
};

export function toComparison(proposal: Proposal, surroundings: Surroundings): Comparison {
  const { change, state, calls } = proposal;
  const { healthySpec, allowedHosts, hostsOfOtherTeams = [], reported = [] } = surroundings;
  const { expectsIngressAddress = false, nowMs } = surroundings;
  const next = toMergedDeployment(state.deployment, calls);
  const after = toUsageAfter(proposal, surroundings);
  // This saves the drift check a second record for each of thousands of deployments.
  const isPresentState = calls.length === 0 && change.spec === change.applied?.spec;
  return {
    before: isPresentState ? after : toUsageBefore(proposal, surroundings),
    after,
    lastHealthy: healthySpec ? toUsageOfSpec(healthySpec, proposal, surroundings) : noUsage,
    isRollback: readRestored(change.patch) !== undefined,
    stopsAllPods: !isPresentState && stopsAllPods(state.deployment, next),
    undoneEdits: isPresentState ? [] : listUndoneEdits(proposal, next),
    incomingCalls: listIncomingCalls(change.identity, surroundings.neighbors),
    demand: toDemand(proposal, surroundings),
    ...toRoom(surroundings),
    namespace: change.identity.namespace,
    allowedHosts,
    hostsOfOtherTeams,
    expectsIngressAddress,
    reported,
    nowMs,
  };
}

/** What the deployment uses after the change. With empty surroundings, it shows what to read. */
export function toUsageAfter(proposal: Proposal, surroundings: Surroundings): Usage {
  const { change, state, calls } = proposal;
  const { spec, identity } = change;
  const deployment = toMergedDeployment(state.deployment, calls);
  const published = toPublished(proposal, calls);
  return toUsage({ spec, identity, deployment, ...published, calls }, surroundings);
}

function toUsageBefore(proposal: Proposal, surroundings: Surroundings): Usage {
  const { applied, identity } = proposal.change;
  if (applied === null) return noUsage;
  const { spec } = applied;
  // The data is still there if somebody has deleted the Deployment.
  const deployment = proposal.state.deployment ?? toDeployment(spec, identity);
  const published = toPublished(proposal, []);
  return toUsage({ spec, identity, deployment, ...published, calls: [] }, surroundings);
}

function toUsageOfSpec(spec: DeploymentSpec, { change }: Proposal, surroundings: Surroundings) {
  const { identity } = change;
  const deployment = toDeployment(spec, identity);
  const published = { ingress: null, httpRoute: null };
  return toUsage({ spec, identity, deployment, ...published, calls: [] }, surroundings);
}

/** The Ingress and the HTTPRoute after these calls. */
function toPublished({ change, state: { dependents } }: Proposal, calls: readonly PlannedCall[]) {
  const findCall = (kind: PlannedCall['kind']) => calls.find((call) => call.kind === kind);
  return {
    ingress: applyCall(dependents.Ingress?.[0] ?? null, findCall('Ingress')),
    httpRoute: applyCall(findOwnRoute(change, dependents), findCall('HTTPRoute')),
  };
}
