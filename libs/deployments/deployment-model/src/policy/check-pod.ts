/** Checks a Kubernetes pod template against the policy. Used for specs, adoptions and rollbacks. */
import type { PodTemplate } from '@windlass/kube-model';
import { checkImages } from './images.ts';
import { withoutKept } from './kept.ts';
import { type Finding, type Pod, parsePod } from './pod.ts';
import { checkFields, type FieldContext } from './pod-fields.ts';
import { checkPodSecurity } from './pod-security.ts';
import type { PodPolicy } from './policy.ts';
import { checkReferences, type ReferenceContext } from './references.ts';
import { checkReservedNodes } from './reserved-nodes.ts';

export type PodContext = FieldContext &
  ReferenceContext & {
    /** The name of the main container. */
    readonly main: string;
    /** The deployment's current pods. Their existing privileges stay allowed (see kept.ts). */
    readonly present: readonly PodTemplate[];
    /**
     * If true, the main container must satisfy Pod Security and the image rules, even if it
     * violates them today.
     */
    readonly isSpec: boolean;
  };

/** All violations. Empty if the pod is allowed. */
export function checkPod(
  template: PodTemplate,
  context: PodContext,
  policy: PodPolicy,
): readonly Finding[] {
  const inspect = (each: PodTemplate) => {
    const pod = parsePod(each, context.main);
    return { ...pod, findings: listFindings(pod, context, policy) };
  };
  const pod = inspect(template);
  if (pod.findings.length === 0) return [];
  return withoutKept(pod, context.present.map(inspect), context.isSpec);
}

function listFindings(pod: Pod, context: PodContext, policy: PodPolicy): readonly Finding[] {
  return [
    ...checkImages(pod, policy),
    ...checkReferences(pod, context, policy.secretsShared),
    ...checkPodSecurity(pod, policy.podSecurity),
    ...checkReservedNodes(pod),
    ...checkFields(pod, context, policy.podFieldsAllowed),
  ];
}
