/** Finds the fields that a change contains. It sets these fields, even if others have edited them, and no others. */

import { canonicalJson, isObject } from '@windlass/base';
import type { Deployment } from '@windlass/kube-types';
import type { WantedChange } from '../../objects.ts';
import {
  containerName,
  type DeploymentIdentity,
  type DeploymentSpec,
  everyField,
  readRunningFields,
  toDeployment,
} from './spec.ts';

/**
 * The spec before a change, but with a different value in each field that the change contains. So when its manifest is
 * compared with the wanted one, these fields always differ, even if the change sets a field to its previous value.
 *
 * @param patch JSON Merge Patch (RFC 7396) of the spec
 * @param running what the cluster has, so that a change also removes what others have added to its lists
 */
export function contrarySpec(
  before: DeploymentSpec,
  patch: object,
  running: object,
): DeploymentSpec {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only compared, never sent
  return contrary(before, patch, everyField, running) as DeploymentSpec;
}

/**
 * The contrary spec of a change that sets all fields. In earlier versions, only kubectl could set `envFrom` and
 * `tolerations`. So they stay, unless the change or one of its specs has them.
 */
export function contraryOfAll({ spec, applied, patch }: WantedChange): DeploymentSpec {
  const { envFrom, tolerations, ...others } = everyField;
  const named = { ...applied?.spec, ...spec, ...patch };
  return {
    ...others,
    ...('envFrom' in named && { envFrom }),
    ...('tolerations' in named && { tolerations }),
  };
}

/**
 * The contrary spec, without a difference in the fields that the pods already have. Adopted pods have many details that
 * a spec can't hold, such as the mode of a volume's files. Setting such a field again would remove them.
 *
 * Pods that we have created can get such details from kubectl, and only lose them if a list is replaced. A PUT names
 * all its lists.
 */
export function withoutUnchanged(
  named: DeploymentSpec,
  { spec, identity }: { readonly spec: DeploymentSpec; readonly identity: DeploymentIdentity },
  live: Deployment,
): DeploymentSpec {
  const container = containerName(identity);
  const wanted = readRunningFields(toDeployment(spec, identity).spec.template, container);
  const running = readRunningFields(live.spec?.template ?? {}, container);
  const unchanged = Object.entries(running)
    .filter(([, value]) => identity.adopted || Array.isArray(value))
    .filter(([name, value]) => canonicalJson(value) === canonicalJson(Reflect.get(wanted, name)))
    .map(([name]) => [name, Reflect.get(spec, name)] as const);
  if (!identity.adopted) return { ...named, ...Object.fromEntries(unchanged) };
  // Member by member: the container may have its own user, which we would otherwise set for the whole pod.
  const present = isObject(running.securityContext) ? running.securityContext : {};
  const same = Object.entries(spec.securityContext ?? {}).filter(
    ([name, value]) => name in present && canonicalJson(value) === canonicalJson(present[name]),
  );
  const securityContext = { ...named.securityContext, ...Object.fromEntries(same) };
  return { ...named, securityContext, ...Object.fromEntries(unchanged) };
}

/** Their parts depend on each other, so they are always set as a whole. */
const wholeFields: ReadonlySet<string> = new Set(['service', 'ingress', 'strategy']);

function contrary(before: unknown, patch: object, samples: unknown, running: object = {}): unknown {
  const shown = new Map<string, unknown>(Object.entries(running));
  const members = new Map(isObject(before) ? Object.entries(before) : []);
  for (const [name, value] of Object.entries(patch)) {
    const sample = isObject(samples) ? samples[name] : undefined;
    const present = members.get(name);
    if (wholeFields.has(name) && isObject(sample)) members.set(name, sample);
    else if (Array.isArray(sample)) {
      const items = [present, shown.get(name)].flatMap((list) => (Array.isArray(list) ? list : []));
      members.set(name, [...sample, ...withoutReplaced(items, value)]);
    } else if (name === 'nodeSelector' && value === null) {
      // Kubernetes treats it as one value, so this also removes the entries of others.
      members.set(name, somethingOf(present ?? {}, shown.get(name) ?? {}));
    } else if (value === null) members.set(name, somethingOf(present, sample));
    else if (isObject(value) && (present === undefined || isObject(present))) {
      members.set(name, contrary(present, value, sample));
    } else members.delete(name);
  }
  return Object.fromEntries(members);
}

/** A value for a field that is removed. It has all members to remove: the present ones, and those of the sample. */
function somethingOf(present: unknown, sample: unknown): unknown {
  return isObject(present) && isObject(sample) ? { ...sample, ...present } : (sample ?? '');
}

/** The items to remove. Those with a new value are replaced as a whole, so they don't count as present. */
function withoutReplaced(items: readonly unknown[], replacements: unknown): readonly unknown[] {
  const replaced = new Set(Array.isArray(replacements) ? replacements.map(nameOf) : []);
  return items.filter((item) => !replaced.has(nameOf(item)));
}

function nameOf(item: unknown): unknown {
  return isObject(item) ? item['name'] : item;
}
