/** The one check that dry runs, workers and the drift check share. */
import type { Deployment } from '@windlass/kube-model';
import { toMergedDeployment } from '../changes/plan-dependents.ts';
import { isEquivalent, readOwnership } from '../spec/index.ts';
import { findDataChanges } from './data.ts';
import { findOverwritten } from './overwritten.ts';
import { checkPorts, checkReferences, findLostTarget } from './references.ts';
import type { Finding, Proposal, Surroundings, Warning } from './types.ts';

export type Preflight = {
  /** All findings, including those that refuse the change. */
  readonly warnings: readonly Warning[];
  /** The warnings whose cause remains after the change. */
  readonly lasting: readonly Warning[];
  readonly refusals: readonly (Warning & { readonly code: 'unsafe-change' })[];
};

/** A spec can have hundreds of references. */
const findingsMax = 20;

const consequences = {
  outage: 'This change would stop all ready pods before new ones can start.',
  'data-loss': 'To keep the data, restore the claim first.',
  'data-swap': 'To keep the current data, deploy the earlier image instead.',
};

export function preflight(proposal: Proposal, surroundings: Surroundings): Preflight {
  const { change, state, calls } = proposal;
  const live = state.deployment;
  const next = toMergedDeployment(live, calls);
  const lasting = [...checkReferences(proposal, next, surroundings), ...checkPorts(change, next)];
  // An attempt that has written the Deployment has passed this check, and must be completed.
  const isWritten = readOwnership(live?.metadata ?? {}).revision === change.identity.revision;
  const findings = isWritten
    ? lasting
    : [
        ...findDataChanges(proposal, surroundings),
        ...lasting,
        ...findLostTarget(change),
        ...findOverwritten(proposal, next),
      ];
  const refusals = findings.flatMap(({ field, message, risk }) => {
    if (!risk || isWritten || ['all', risk].includes(change.acceptedRisk ?? '')) return [];
    if (risk === 'outage' && !stopsAllPods(live, next)) return [];
    const text = `${message} ${consequences[risk]} To continue anyway, add --accept-risk (in the API, acceptRisk=${risk}).`;
    return { code: 'unsafe-change' as const, field, message: text };
  });
  return { warnings: toWarnings(findings), lasting: toWarnings(lasting), refusals };
}

function toWarnings(findings: readonly Finding[]): readonly Warning[] {
  return findings.slice(0, findingsMax).map(({ field, message }) => ({ field, message }));
}

/** A rolling update that may make every pod unavailable has the same effect as `Recreate`. */
function stopsAllPods(live: Deployment | null, { spec }: Deployment): boolean {
  const { readyReplicas = 0, updatedReplicas = 0, replicas: total = 0 } = live?.status ?? {};
  const { replicas = 1, strategy, paused, template } = spec ?? {};
  const isSame =
    updatedReplicas >= total && isEquivalent(live?.spec?.template, template, 'template');
  if (readyReplicas === 0 || replicas === 0 || paused || isSame) return false;
  const { maxUnavailable, maxSurge } = strategy?.rollingUpdate ?? {};
  if (strategy?.type === 'Recreate' || maxUnavailable === '100%') return true;
  return Number(maxUnavailable) >= replicas || (replicas === 1 && /^0%?$/.test(String(maxSurge)));
}
