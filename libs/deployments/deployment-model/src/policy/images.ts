/** Checks the images of containers and volumes. */
import { matchesImage } from './image-pattern.ts';
import { parseImageReference } from './image-reference.ts';
import { type Found, find } from './paths.ts';
import type { Finding, Pod } from './pod.ts';
import type { PodPolicy } from './policy.ts';

export function checkImages(pod: Pod, policy: PodPolicy): readonly Finding[] {
  return listImages(pod).flatMap((found) => checkImage(found, policy));
}

export function listImages({ containers, spec }: Pod): readonly Found[] {
  return [
    ...containers.flatMap((container) => find(container, 'image')),
    ...find(spec, 'volumes.*.image.reference'),
  ];
}

/** An invalid reference is rejected under every policy, because it isn't clear which image would run. */
function checkImage(found: Found, policy: PodPolicy): readonly Finding[] {
  const reject = (rule: string, message: string): Finding => ({
    ...found,
    kind: 'image',
    rule,
    message,
  });
  const image = parseImageReference(String(found.value));
  if (image === null) {
    return [
      reject('Image Reference', 'must be a reference such as registry.example.com/team/app:1.2'),
    ];
  }
  const findings: Finding[] = [];
  const { imagesAllowed } = policy;
  if (imagesAllowed.length > 0 && !imagesAllowed.some((entry) => matchesImage(entry, image))) {
    const name = `${image.registry}/${image.repository}`;
    findings.push(reject('Image Allow-List', `must be one of the allowed images, not ${name}`));
  }
  const tag = image.tag ?? 'latest';
  if (policy.imageVersionRequired && image.digest === null && tag === 'latest') {
    findings.push(reject('Image Version', 'must have a digest or a tag other than latest'));
  }
  return findings;
}
