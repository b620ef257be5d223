/**
 * Mounts a spec's `files` in the main container. Their ConfigMap never changes, and its name depends
 * on its contents. So new contents replace the pods, and each replica set keeps its own.
 */
import { canonicalJson, toShortHash } from '@windlass/base';
import type { Container, PodTemplate } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { compact, type Fields, toFields, toItems } from '../pod/fields.ts';
import { containerName, type DeploymentNames } from './names.ts';
import type { DeploymentIdentity, DeploymentSpec } from './types.ts';

type Files = DeploymentSpec['files'];

/** The name of the volume, and the start of the ConfigMaps' names. Specs can use neither. */
export const filesVolume = 'windlass-files';

/** The order in the spec doesn't matter. */
export function sortFiles(files: Files = []): NonNullable<Files> {
  return files
    .toSorted((left, right) => (left.path < right.path ? -1 : 1))
    .map(({ path, content }) => ({ path, content }));
}

export function toFilesData(files: Files): Record<string, string> {
  return Object.fromEntries(sortFiles(files).map(({ content }, at) => [`file-${at}`, content]));
}

/** With the request ID, a new deployment never gets a ConfigMap that is being deleted. */
export function toFilesName(files: Files, { identifier, requestId }: DeploymentIdentity): string {
  return `${filesVolume}-${shortName(identifier)}-${toShortHash(requestId).slice(0, 8)}-${hashFiles(files)}`;
}

/** The ConfigMap that the pods' files come from. */
export function findFilesName(template: PodTemplate | undefined): string | undefined {
  return template?.spec?.volumes?.find(({ name }) => name === filesVolume)?.configMap?.name;
}

type VolumeMount = NonNullable<Container['volumeMounts']>[number];

export function listFilesMounts(template: PodTemplate | undefined, main: string): VolumeMount[] {
  const container = template?.spec?.containers.find(({ name }) => name === main);
  return (container?.volumeMounts ?? []).filter(({ name }) => name === filesVolume);
}

/** Whether the pods have these files. Ignores the request ID, which a takeover changes. */
export function hasFiles(
  template: PodTemplate | undefined,
  files: Files,
  names: DeploymentNames,
): boolean {
  const name = findFilesName(template)?.replace(/-\w{8}(?=-\w+$)/, '');
  const mounts = listFilesMounts(template, containerName(names));
  const expected = `${filesVolume}-${shortName(names.identifier)}-${hashFiles(files)}`;
  return name === expected && canonicalJson(mounts) === canonicalJson(toMounts(files));
}

/** Replaces the files of a pod template, unless it already has these. */
export function withFiles(template: Fields, files: Files, identity: DeploymentIdentity): Fields {
  const main = containerName(identity);
  if (!files?.length) return withoutFiles(template, main);
  if (hasFiles(template, files, identity)) return template;
  const volume = { name: filesVolume, configMap: { name: toFilesName(files, identity) } };
  return replaceVolume(template, main, [volume], toMounts(files));
}

export function withoutFiles(template: Fields, main: string): Fields {
  return findFilesName(template) === undefined ? template : replaceVolume(template, main, [], []);
}

const others = (list: unknown) => toItems(list).filter(({ name }) => name !== filesVolume);

function replaceVolume(template: Fields, main: string, volumes: Fields[], mounts: Fields[]) {
  const pod = toFields(template['spec']);
  const containers = toItems(pod['containers']).map((each) =>
    each['name'] === main
      ? compact({ ...each, volumeMounts: [...others(each['volumeMounts']), ...mounts] })
      : each,
  );
  const spec = compact({ ...pod, containers, volumes: [...others(pod['volumes']), ...volumes] });
  return { ...template, spec };
}

/** With `subPath`, the image's other files in the same directory stay visible. */
function toMounts(files: Files) {
  return sortFiles(files).map(({ path }, index) => ({
    name: filesVolume,
    mountPath: path,
    subPath: `file-${index}`,
    readOnly: true,
  }));
}

function hashFiles(files: Files): string {
  return toShortHash(JSON.stringify(toFilesData(files)));
}
