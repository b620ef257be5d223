/** The verdict on a deployment whose pods would use a reserved Secret or service account. */
import type { PodTemplate } from '@windlass/kube-model';
import { toMergedDeployment } from '../changes/plan-dependents.ts';
import { describeReservedUse, listCredentials, type ReservedUse } from '../policy/index.ts';
import type { Preflight, Proposal, Warning } from './types.ts';

/** The pod after the change. Releases and cron jobs run a copy of it. */
export function toPodAfter({ state, calls }: Proposal): PodTemplate {
  return toMergedDeployment(state.deployment, calls).spec?.template ?? {};
}

/** Whether the change only scales, pauses or resumes the pods that the cluster already has. */
export function keepsPods(proposal: Proposal): boolean {
  const { applied, operation, patch } = proposal.change;
  const live = proposal.state.deployment?.spec?.template;
  if (applied === null || live === undefined) return false;
  const setsOnlyReplicas = Object.keys(patch ?? {}).join() === 'replicas';
  if (!setsOnlyReplicas && !['SCALE', 'PAUSE', 'RESUME'].includes(operation)) return false;
  const had = listCredentials(live);
  return listCredentials(toPodAfter(proposal)).every(({ kind, name, isCaOnly }) =>
    had.some((each) => each.kind === kind && each.name === name && (isCaOnly || !each.isCaOnly)),
  );
}

const consequences =
  'The pods still have access to it, and a deployer can still affect what they run, for example by changing another Secret and scaling to 0 and back. Remove it from the deployment, and then replace its credentials. Until then, you can only scale, pause, resume or delete the deployment.';

/** A change that doesn't keep the pods must remove these credentials. */
export function addReservedUses(
  verdict: Preflight,
  proposal: Proposal,
  uses: readonly ReservedUse[],
): Preflight {
  if (uses.length === 0) return verdict;
  const warnings = uses.map<Warning>(({ kind, name, reason }) => ({
    code: 'object-reserved',
    field: `${kind}/${name}`,
    message: `The ${kind} ${name} ${reason}. ${consequences}`,
  }));
  const lasting = [...warnings, ...verdict.lasting];
  if (keepsPods(proposal))
    return { ...verdict, warnings: [...warnings, ...verdict.warnings], lasting };
  const code = 'policy-violation';
  const refusals = uses.map((use) => ({ code, ...describeReservedUse(use) }) as const);
  return { ...verdict, refusals, warnings: [], lasting };
}
