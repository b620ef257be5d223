/** The checks of a running Deployment before its adoption. The caller then checks its spec like any other. */

import {
  canonicalJson,
  fail,
  isManaged,
  labelNames,
  ok,
  type Result,
  type SpecProblem,
} from '@windlass/base';
import type { Deployment } from '@windlass/kube-types';
import {
  checkPod,
  formatPath,
  type PodPolicy,
  type PolicyContext,
  type Violation,
} from '../policy/index.ts';
import { type Adopted, type DeploymentSpec, readOwnership, selectorLabels } from '../spec/index.ts';
import { readSpec } from './read-spec.ts';
import { readSelectorLabels } from './selector-labels.ts';
import { findManagingTool, type Tool, toolTitles } from './tools.ts';

export type AdoptionInput = {
  /** Null: the only container, or the one that is marked as default. */
  readonly container: string | null;
  /** The tool from which the caller takes the Deployment. */
  readonly from: Tool | null;
  readonly installation: string;
  /** Only for a takeover: the installation that the caller takes the Deployment from, and its identifier. */
  readonly takeover?: { readonly installation: string; readonly identifier: string };
  readonly policy: PodPolicy;
  readonly databaseOwners: PolicyContext['databaseOwners'];
  /** Others can only adopt in the namespaces of their teams. */
  readonly isAdmin: boolean;
};

export type AdoptionRejection =
  /** The message completes a sentence that starts with the Deployment. */
  | { readonly kind: 'conflict'; readonly message: string }
  | { readonly kind: 'invalid'; readonly problem: SpecProblem }
  | { readonly kind: 'policy'; readonly violations: readonly Violation[] };

type Adoption = Pick<
  Adopted,
  'container' | 'selectorLabels' | 'managedBy' | 'installation' | 'isNative'
> & {
  readonly spec: DeploymentSpec;
};

const defaultContainer = 'kubectl.kubernetes.io/default-container';

export function checkAdoption(
  live: Deployment,
  input: AdoptionInput,
): Result<Adoption, AdoptionRejection> {
  const message = findConflict(live, input);
  if (message !== null) return fail({ kind: 'conflict', message });
  const template = live.spec?.template ?? {};
  const names = template.spec?.containers.flatMap(({ name }) => name ?? []) ?? [];
  const marked = template.metadata?.annotations?.[defaultContainer];
  const { takeover } = input;
  const own = names.find((name) => name === takeover?.identifier);
  const container = input.container ?? own ?? (names.length === 1 ? names[0] : marked);
  if (container === undefined || !names.includes(container)) {
    const problem = { field: 'container', message: `must be one of ${names.join(', ')}` };
    return fail({ kind: 'invalid', problem });
  }
  const violations = checkTemplate(live, container, input);
  if (violations.length > 0) return fail({ kind: 'policy', violations });
  const { metadata } = live;
  const managedBy = isManaged(metadata) ? null : (metadata.labels?.[labelNames.managedBy] ?? null);
  const spec = readSpec(live, container);
  const adoption = { container, selectorLabels: readSelectorLabels(live), managedBy, spec };
  if (takeover === undefined) return ok(adoption);
  const isNative =
    container === takeover.identifier &&
    metadata.name === takeover.identifier &&
    canonicalJson(live.spec?.selector) === canonicalJson({ matchLabels: selectorLabels(takeover) });
  return ok({ ...adoption, installation: takeover.installation, isNative });
}

/**
 * Whoever can set the image gets the rights of the pods. So members only adopt what they could also create. Admins can
 * hand out more, except for a breach of Pod Security. A takeover recovers what already runs, whatever its images are.
 */
function checkTemplate(
  { metadata, spec }: Deployment,
  main: string,
  { policy, databaseOwners, isAdmin, takeover }: AdoptionInput,
): readonly Violation[] {
  const { namespace = '' } = metadata;
  const context = { namespace, isTeam: true, databaseOwners, main, present: [], isSpec: false };
  const template = spec?.template ?? {};
  // The check of the spec reports this one, as `image`.
  const mainImage = `spec.containers[${template.spec?.containers.findIndex(({ name }) => name === main)}].image`;
  return checkPod(template, context, policy)
    .filter(({ kind }) => !(isAdmin && kind === 'access') && !(takeover && kind === 'image'))
    .map(({ rule, path, message }) => ({ rule, field: formatPath(path), message }))
    .filter(({ field }) => field !== mainImage)
    .map((violation) => ({ ...violation, field: `spec.template.${violation.field}` }));
}

/** Our own marks prove nothing, because manifests get copied. The store knows whether we manage the object. */
function findConflict(
  live: Deployment,
  { from, installation, takeover }: AdoptionInput,
): string | null {
  const { metadata } = live;
  if (metadata.deletionTimestamp !== undefined) return 'is being deleted.';
  const [owner] = metadata.ownerReferences ?? [];
  if (owner !== undefined)
    return `belongs to the ${owner.kind} ${owner.name}, which would undo changes.`;
  const maker = readOwnership(metadata).installation;
  if (takeover !== undefined) {
    // The marks of a tool from which it was once adopted are still there.
    if (maker === takeover.installation && isManaged(metadata)) return null;
    return `isn't managed by the installation ${takeover.installation}.`;
  }
  if (maker === null ? isManaged(metadata) : maker !== installation) {
    const ifLost = ` If that installation is lost, an admin can run \`windlass takeover ${maker}\`.`;
    return `is managed by another installation of Windlass. Unadopt it there first.${maker === null ? '' : ifLost}`;
  }
  const tool = findManagingTool(live);
  if (tool === null || tool === from) return null;
  return (
    `is managed by ${toolTitles[tool]}, which would undo changes. ` +
    `Release it from there without deleting it (see docs/adopt.md), then send "from": "${tool}".`
  );
}
