/** The policy for a pod. Specs, adoptions and rollbacks are all checked here, in the form of Kubernetes. */
import type { PodTemplate } from '@windlass/kube-types';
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
    /** The pods that the deployment has. It keeps their rights: see kept.ts. */
    readonly present: readonly PodTemplate[];
    /** In a spec, the main container must meet Pod Security and the rules for images, whatever it has. */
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
