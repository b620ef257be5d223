/** Names what pods run and which Secrets they get, for the audit trail. It never shows a value. */
import { canonicalJson, formatNames } from '@windlass/base';
import type { PodTemplate } from '@windlass/kube-model';
import { toPod } from '../pod/index.ts';
import type { DeploymentSpec } from '../spec/types.ts';
import { listImages } from './images.ts';
import { parsePod } from './pod.ts';
import { listSecrets } from './references.ts';

/** For each list: far more than a real pod has. The rest is only counted. */
const namesMax = 100;
/** Enough for the longest image, with a tag and a digest. */
const nameLengthMax = 512;

type Use = { readonly images: readonly string[]; readonly secrets: readonly string[] };

/** Like `describePodUse`, with the Ingress's certificate. Releases and jobs run in the same pod. */
export function describeSpecUse(spec: DeploymentSpec): string {
  return describeUse(toSpecUse(spec));
}

/** Such as `Images: web:2, proxy:1; Secrets: shop`. Without Secrets, it only has the images. */
export function describePodUse(template: PodTemplate): string {
  return describeUse(toUse(template, []));
}

/** Whether both specs have the same images and Secrets. */
export function hasSameUse(left: DeploymentSpec, right: DeploymentSpec): boolean {
  return canonicalJson(toSpecUse(left)) === canonicalJson(toSpecUse(right));
}

function toSpecUse(spec: DeploymentSpec): Use {
  const certificate = spec.ingress?.tlsSecret;
  return toUse(toPod(spec, ''), certificate ? [certificate] : []);
}

function toUse(template: PodTemplate, otherSecrets: readonly string[]): Use {
  const pod = parsePod(template, '');
  const images = listImages(pod).map(({ value }) => String(value));
  const secrets = [...listSecrets(pod).map(({ name }) => name), ...otherSecrets];
  return { images: [...new Set(images)], secrets: [...new Set(secrets)] };
}

function describeUse({ images, secrets }: Use): string {
  if (secrets.length === 0) return `Images: ${formatList(images)}`;
  return `Images: ${formatList(images)}; Secrets: ${formatList(secrets)}`;
}

function formatList(names: readonly string[]): string {
  const shortened = names.map((name) => name.slice(0, nameLengthMax).toWellFormed());
  return formatNames(shortened, namesMax);
}
