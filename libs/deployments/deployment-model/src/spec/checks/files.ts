/** Kubernetes would accept most of these paths, but the container then can't start. */
import type { SpecProblem } from '@windlass/base';
import { filesVolume } from '../files.ts';
import type { DeploymentSpec } from '../types.ts';

/** Each revision stores a copy. */
const filesBytesMax = 64 * 1_024;

export function fileProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  const { files = [], volumes = [] } = spec;
  const problems = files.flatMap(({ path }, index): SpecProblem[] => {
    const message = checkPath(path) ?? findCollision(spec, path, index);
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

function isWithin(inner: string, outer: string): boolean {
  return `${inner}/`.startsWith(`${outer}/`);
}

function findCollision(spec: DeploymentSpec, path: string, own: number): string | undefined {
  const { files = [], volumes = [], volumeMounts = [] } = spec;
  const other = files
    .slice(0, own)
    .find((file) => isWithin(file.path, path) || isWithin(path, file.path));
  if (other !== undefined) return `collides with the file ${other.path}`;
  const mount = [...volumes, ...volumeMounts].find(({ name, mountPath, readOnly }) => {
    const directory = mountPath?.replaceAll(/\/+(?=\/|$)/g, '');
    const { configMap, secret, projected, downwardAPI, image } =
      volumes.find((each) => each.name === name) ?? {};
    // A file's mount point can't be created in a read-only volume.
    const isReadOnly = Boolean(
      configMap ?? secret ?? projected ?? downwardAPI ?? image ?? readOnly,
    );
    if (directory === undefined) return false;
    return isWithin(directory, path) || (isReadOnly && isWithin(path, directory));
  });
  return mount && `collides with the volume ${mount.name}, which is mounted at ${mount.mountPath}`;
}
