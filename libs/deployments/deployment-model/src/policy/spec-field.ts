/** Translates a path in the rendered pod back to the field that the user wrote. It mirrors `toPod`. */
import { type Fields, getMember, toItems } from '../pod/fields.ts';
import { locksVariables } from '../pod/locks.ts';
import { formatPath, type Path } from './paths.ts';

export function toSpecField(spec: Fields, [root, ...path]: Path): string {
  const [field = '', index = 0, ...rest] = path;
  if (root === 'metadata') return `${field}[${JSON.stringify(index)}]`;
  const at = Number(index);
  const inList = (list: string, place: number) => [
    list,
    place,
    ...toContainerPath(toItems(spec[list])[place], rest),
  ];
  switch (field) {
    case 'containers':
      return formatPath(at === 0 ? inMainContainer(spec, rest) : inList(field, at - 1));
    case 'initContainers':
      return formatPath(inList(field, at));
    case 'volumes': {
      const names = toItems(spec[field]).map(({ name }) => name);
      const rendered = [...new Set(names)];
      if (spec['locks'] === true && at === rendered.length) return 'locks';
      const place = names.indexOf(rendered[at]);
      // Volumes that other tools added come after those in the spec.
      return formatPath([field, place < 0 ? Math.max(at, names.length) : place, ...rest]);
    }
    case 'imagePullSecrets':
      return formatPath([field, index]);
    default:
      return formatPath(field === 'resources' ? path.with(0, 'podResources') : path);
  }
}

function inMainContainer(spec: Fields, path: Path): Path {
  const [field, member = ''] = path;
  if (field === 'env' && spec['locks'] === true) {
    const index = Math.max(Number(member) - locksVariables.length, 0);
    return toContainerPath(spec, path.with(1, index));
  }
  const isOwn = getMember(spec['containerSecurityContext'], String(member)) !== undefined;
  return field === 'securityContext' && isOwn
    ? path.with(0, 'containerSecurityContext')
    : toContainerPath(spec, path);
}

/** An environment variable may have been written in its short form. */
function toContainerPath(container: Fields | undefined, path: Path): Path {
  const [field, index, , source = '', ...rest] = path;
  const variable = field === 'env' ? toItems(container?.[field])[Number(index)] : undefined;
  if (getMember(variable, String(source)) === undefined) return path;
  return [
    'env',
    Number(index),
    variable?.['database'] === undefined ? source : 'database',
    ...rest,
  ];
}
