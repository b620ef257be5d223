/**
 * The kubelet's metrics have the name of a pod, but not its labels or owner. So the pods of a
 * Deployment, including those that are gone, are recognized by how Kubernetes generates their names.
 *
 * Sources: `ComputeHash` in pkg/controller, and `SimpleNameGenerator` in k8s.io/apiserver.
 */

/** The hash of a pod template is a 32-bit number, with these characters for its decimal digits. */
const hashCharacter = '[4-9bcdf]';
/** One hash in 43,000 is shorter. Allowing those would give `web` the pods of a Job `web-db`. */
const hashLengths = [6, 7, 8, 9, 10];
/** Kubernetes cuts `<deployment>-<hash>-` to this length, and then adds the random suffix. */
const prefixLengthMax = 58;
const randomSuffix = '[bcdfghjklmnpqrstvwxz24-9]{5}';

/** A regular expression (RE2) for the whole name of each pod of this Deployment. */
export function toDeploymentPodPattern(name: string): string {
  const prefix = `${name}-`.slice(0, prefixLengthMax);
  const room = prefixLengthMax - prefix.length;
  const hashes = hashLengths.map((length) =>
    length < room ? `${hashCharacter}{${length}}-` : `${hashCharacter}{${room}}`,
  );
  return `${escapePattern(prefix)}(${[...new Set(hashes)].join('|')})${randomSuffix}`;
}

/** For the pods and volume claims of databases. Five digits could be a random suffix. */
export function toNumberedPattern(name: string): string {
  return `${escapePattern(name)}-[0-9]{1,4}`;
}

export function escapePattern(text: string): string {
  return text.replaceAll(/[\\.+*?()|[\]{}^$]/g, '\\$&');
}
