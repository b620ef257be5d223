/**
 * Checks a pod in which a member wants to run a command. Admission webhooks may have replaced its
 * images, for example with those of a mirror. So the rules for images apply to what was requested,
 * and all other rules to the pod as it is.
 */
import { type Deployment, managerName, type PodTemplate } from '@windlass/kube-model';
import { checkPod, type PodContext } from './check-pod.ts';
import type { Finding } from './pod.ts';
import type { PodPolicy } from './policy.ts';

/** Like `checkPod`. @param origins the same pod, before webhooks have changed it */
export function checkLivePod(
  pod: PodTemplate,
  origins: readonly PodTemplate[],
  context: PodContext,
  policy: PodPolicy,
): readonly Finding[] {
  const wereImagesAllowed = origins.some((origin) => {
    const findings = checkPod(origin, { ...context, present: [origin] }, policy);
    return findings.every(({ kind }) => kind !== 'image');
  });
  const withAnyImage = { ...policy, imagesAllowed: [], imageVersionRequired: false };
  return checkPod(pod, context, wereImagesAllowed ? withAnyImage : policy);
}

/**
 * The template, and what it was before a webhook changed the main image of the Deployment itself.
 * Kubernetes lists such an image as written by Windlass, unlike one that was set with kubectl.
 *
 * @param template of the Deployment, or of one of its ReplicaSets
 * @param declaredImage in the spec of the revision that the Deployment has
 */
export function listPodOrigins(
  template: PodTemplate,
  live: Deployment,
  main: string,
  declaredImage: string | undefined,
): readonly PodTemplate[] {
  const getImage = (each?: PodTemplate) =>
    each?.spec?.containers.find(({ name }) => name === main)?.image;
  const hasLiveImage = getImage(template) === getImage(live.spec?.template);
  const isOurImage = hasLiveImage && isImageOnlyOurs(live, main);
  if (!isOurImage || declaredImage === undefined || template.spec === undefined) return [template];
  const containers = template.spec.containers.map((container) =>
    container.name === main ? { ...container, image: declaredImage } : container,
  );
  return [template, { ...template, spec: { ...template.spec, containers } }];
}

function isImageOnlyOurs({ metadata: { managedFields = [] } }: Deployment, main: string): boolean {
  const writers = managedFields.filter(({ fieldsV1 }) => {
    const containers = fieldsV1?.['f:spec']?.['f:template']?.['f:spec']?.['f:containers'];
    return containers?.[`k:${JSON.stringify({ name: main })}`]?.['f:image'] !== undefined;
  });
  return writers.length > 0 && writers.every(({ manager }) => manager === managerName);
}
