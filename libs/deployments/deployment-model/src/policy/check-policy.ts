import type { PodTemplate } from '@windlass/kube-model';
import type { Fields } from '../pod/fields.ts';
import { toPod } from '../pod/index.ts';
import type { DeploymentSpec } from '../spec/index.ts';
import { checkIngressAnnotations, checkMetadata, checkServiceType } from './allow-lists.ts';
import { checkPod } from './check-pod.ts';
import { checkHost } from './hosts.ts';
import { checkNamespace, type NamespaceContext } from './namespaces.ts';
import { checkConfigMaps, checkServiceAccount, checkVolumeClaims } from './own-objects.ts';
import type { SafetyPolicy, Violation } from './policy.ts';
import type { ReferenceContext } from './references.ts';
import { toSpecField } from './spec-field.ts';

export type PolicyContext = NamespaceContext &
  Pick<ReferenceContext, 'databaseOwners'> & {
    /**
     * The deployment's current spec and live fields. Their values stay allowed, even if they were
     * set with kubectl. Empty for a new deployment.
     */
    readonly present: readonly Partial<DeploymentSpec>[];
    /** The pod before and after the change, including outside additions. See `predictPods`. */
    readonly pods?: { readonly running: Fields; readonly predicted: readonly PodTemplate[] };
  };

/** An error shows no more, and finding the field of each one takes time. */
const findingsMax = 100;

/**
 * The violations of the policy. Empty if the deployment is allowed. An existing deployment can stay in its namespace, but
 * in a team's namespace, only members can change it.
 */
export function checkPolicy(
  spec: DeploymentSpec,
  given: PolicyContext,
  policy: SafetyPolicy,
): readonly Violation[] {
  const { present, pods, team } = given;
  const canStay = present.length > 0 && team?.isOpen !== false;
  const denied = canStay ? [] : checkNamespace(given, policy);
  // A stranger must not learn which databases the namespace has.
  const context = denied.length > 0 ? { ...given, databaseOwners: new Map() } : given;
  const check = (pod: PodTemplate, had: readonly Fields[], isSpec: boolean) => {
    const podContext = {
      ...context,
      isTeam: team?.isOpen === true,
      main: '',
      present: had.map((each) => toPod(each, '')),
      isSpec,
    };
    return checkPod(pod, podContext, policy)
      .slice(0, findingsMax)
      .map(({ rule, path, message }) => ({
        rule,
        field: toSpecField(spec, path),
        message,
      }));
  };
  const rendered = toPod(spec, '');
  const ofSpec = check(rendered, present, true);
  const ofPods = () =>
    pods?.predicted.map((pod) => check(pod, [pods.running], false)).find((all) => all.length > 0);
  return [
    ...denied,
    ...(ofSpec.length === 0 ? (ofPods() ?? []) : ofSpec),
    ...checkConfigMaps(spec, rendered),
    ...checkServiceAccount(spec, context),
    ...checkVolumeClaims(spec, context),
    ...checkIngressAnnotations(spec, present, policy),
    ...checkMetadata(spec, present, policy),
    ...checkServiceType(spec, present, policy),
    ...checkHost(spec, context),
  ];
}
