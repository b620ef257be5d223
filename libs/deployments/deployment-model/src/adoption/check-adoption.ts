/** Checks whether a running Deployment can be adopted. The caller then validates its spec. */

import { canonicalJson, citeGuide, fail, ok, type Result, type SpecProblem } from '@windlass/base';
import { type NextStep } from '@windlass/diagnosis';
import { type Deployment, isManaged, labelNames } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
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
  /** The name that the deployment would get. */
  readonly identifier: string;
  /** Null: the only container, or the one that is marked as default. */
  readonly container: string | null;
  /** The tool that currently manages the Deployment, as confirmed by the user. */
  readonly from: Tool | null;
  readonly installation: string;
  /** Only for a takeover: the previous installation, and the deployment's identifier there. */
  readonly takeover?: { readonly installation: string; readonly identifier: string };
  readonly policy: PodPolicy;
  readonly databaseOwners: PolicyContext['databaseOwners'];
  /** Non-admins can only adopt in the namespaces of their teams. */
  readonly isAdmin: boolean;
};

/** The message follows "The Deployment NAME", for example "is being deleted." */
type Conflict = { readonly message: string; readonly next?: readonly NextStep[] };

export type AdoptionRejection =
  | (Conflict & { readonly kind: 'conflict' })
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
  const conflict = findConflict(live, input);
  if (conflict !== null) return fail({ kind: 'conflict', ...conflict });
  const template = live.spec?.template ?? {};
  const names = template.spec?.containers.flatMap(({ name }) => name ?? []) ?? [];
  const marked = template.metadata?.annotations?.[defaultContainer];
  const { takeover } = input;
  const ownName = takeover && shortName(takeover.identifier);
  const own = names.find((name) => name === ownName);
  const container = input.container ?? own ?? (names.length === 1 ? names[0] : marked);
  if (container === undefined || !names.includes(container)) {
    const problem = {
      field: 'container',
      message: `must name the main container: one of ${names.join(', ')}`,
    };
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
    container === ownName &&
    metadata.name === ownName &&
    canonicalJson(live.spec?.selector) === canonicalJson({ matchLabels: selectorLabels(takeover) });
  return ok({ ...adoption, installation: takeover.installation, isNative });
}

/**
 * A user who can set the image gains the pod's privileges, so team members can only adopt pods that
 * they could also create. Admins can grant more access, but can't violate Pod Security. A takeover
 * skips the image rules, because it only recovers what is already running.
 */
function checkTemplate(
  { metadata, spec }: Deployment,
  main: string,
  { policy, databaseOwners, isAdmin, takeover }: AdoptionInput,
): readonly Violation[] {
  const { namespace = '' } = metadata;
  const context = { namespace, isTeam: true, databaseOwners, main, present: [], isSpec: false };
  const template = spec?.template ?? {};
  // The main container's image is validated with the spec, and reported there as `image`.
  const mainImage = `spec.containers[${template.spec?.containers.findIndex(({ name }) => name === main)}].image`;
  return checkPod(template, context, policy)
    .filter(({ kind }) => !(isAdmin && kind === 'access') && !(takeover && kind === 'image'))
    .map(({ rule, path, message }) => ({ rule, field: formatPath(path), message }))
    .filter(({ field }) => field !== mainImage)
    .map((violation) => ({ ...violation, field: `spec.template.${violation.field}` }));
}

/**
 * Windlass labels and annotations don't prove ownership, because manifests get copied. The store
 * decides whether we already manage the object.
 */
function findConflict(live: Deployment, input: AdoptionInput): Conflict | null {
  const { installation, takeover } = input;
  const { metadata } = live;
  if (metadata.deletionTimestamp !== undefined) return { message: 'is being deleted.' };
  const [owner] = metadata.ownerReferences ?? [];
  if (owner !== undefined)
    return { message: `belongs to the ${owner.kind} ${owner.name}, which would undo changes.` };
  const creator = readOwnership(metadata).installation;
  if (takeover !== undefined) {
    // Skip the tool check: an adopted Deployment still has the labels of its previous tool.
    if (creator === takeover.installation && isManaged(metadata)) return null;
    return { message: `isn't managed by the installation ${takeover.installation}.` };
  }
  const isOfOtherInstallation = creator === null ? isManaged(metadata) : creator !== installation;
  return isOfOtherInstallation ? toInstallationConflict(creator) : findToolConflict(live, input);
}

function toInstallationConflict(id: string | null): Conflict {
  const message = 'is managed by another installation of Windlass. Unadopt it there first.';
  if (id === null) return { message };
  const condition = 'only if that installation is permanently lost';
  return {
    message: `${message} If that installation is lost, an admin can take over its Deployments.`,
    next: [{ action: 'takeover', label: 'Take over its Deployments', id, condition }],
  };
}

function findToolConflict(
  live: Deployment,
  { identifier, container, from }: AdoptionInput,
): Conflict | null {
  const tool = findManagingTool(live);
  if (tool === null || tool === from) return null;
  const { name = '', namespace = '' } = live.metadata;
  const step = {
    action: 'adopt',
    label: 'Adopt it',
    target: { kind: 'deployment', name: identifier, namespace },
    object: { name, from: tool, ...(container !== null && { container }) },
    condition: `after you have released it from ${toolTitles[tool]}`,
  } as const;
  const message =
    `is managed by ${toolTitles[tool]}, which would undo changes. ` +
    `Release it from there without deleting it (see ${citeGuide('adoptDeployment')}), then adopt it again, and confirm that it comes from ${tool}.`;
  return { message, next: [step] };
}
