/** Kubernetes would accept most of these paths, but the container then can't start. */
import type { SpecProblem } from '@windlass/base';
import { indexItems } from '../../pod/fields.ts';
import { filesVolume } from '../files.ts';
import type { DeploymentSpec } from '../types.ts';

/** Each revision stores a copy. */
const filesBytesMax = 64 * 1_024;

export function fileProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  const { files = [], volumes = [] } = spec;
  const mounts = listMounts(spec);
  const problems = files.flatMap(({ path }, index): SpecProblem[] => {
    const message = checkPath(path) ?? findCollision(path, files.slice(0, index), mounts);
    return message === undefined ? [] : [{ field: `files[${index}].path`, message }];
  });
  const bytes = new TextEncoder().encode(files.map(({ content }) => content).join('')).length;
  if (bytes > filesBytesMax) {
    const message = `must have at most ${filesBytesMax} bytes (64 KiB) together, not ${bytes}. Put larger files in the image`;
    problems.push({ field: 'files', message, limit: filesBytesMax });
  }
  const reserved = volumes.findIndex(({ name }) => name === filesVolume);
  if (reserved >= 0) {
    const message = `must not be ${filesVolume}, because Windlass uses this name for \`files\``;
    problems.push({ field: `volumes[${reserved}].name`, message });
  }
  return problems;
}

function checkPath(path: string): string | undefined {
  if (!/^(?:\/(?!\.\.?(?:\/|$))[^/:\p{Cc}]+)+$/u.test(path))
    return "must be the absolute path of a file, such as /etc/shop.toml, without '.', '..' or ':'";
  return /^\/(?:dev|proc|sys)(?:\/|$)/.test(path)
    ? 'must not be in /dev, /proc or /sys'
    : undefined;
}

export function isWithin(inner: string, outer: string): boolean {
  const endsAtSegment = inner.length === outer.length || inner[outer.length] === '/';
  return endsAtSegment && inner.startsWith(outer);
}

type Mount = {
  readonly name: string;
  readonly mountPath: string;
  /** The path without repeated and trailing slashes. */
  readonly directory: string;
  readonly isReadOnly: boolean;
};

export function listMounts({ volumes = [], volumeMounts = [] }: DeploymentSpec): readonly Mount[] {
  const byName = indexItems(volumes, 'name');
  return [...volumes, ...volumeMounts].flatMap(({ name, mountPath, readOnly }) => {
    if (mountPath === undefined) return [];
    const directory = mountPath.replaceAll(/\/+/g, '/').replace(/\/$/, '');
    const { configMap, secret, projected, downwardAPI, image } = byName.get(name) ?? {};
    const isReadOnly = Boolean(
      configMap ?? secret ?? projected ?? downwardAPI ?? image ?? readOnly,
    );
    return [{ name, mountPath, directory, isReadOnly }];
  });
}

function findCollision(
  path: string,
  earlier: readonly { readonly path: string }[],
  mounts: readonly Mount[],
): string | undefined {
  const other = earlier.find((file) => isWithin(file.path, path) || isWithin(path, file.path));
  if (other !== undefined) return `collides with the file ${other.path}`;
  // A file's mount point can't be created in a read-only volume.
  const mount = mounts.find(
    ({ directory, isReadOnly }) =>
      isWithin(directory, path) || (isReadOnly && isWithin(path, directory)),
  );
  return mount && `collides with the volume ${mount.name}, which is mounted at ${mount.mountPath}`;
}
