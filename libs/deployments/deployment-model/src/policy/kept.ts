/**
 * Decides which policy violations are grandfathered. A deployment keeps its existing privileges,
 * even if they were set with kubectl or the policy has changed since. But its owner only controls
 * the main container, and must not gain the privileges of other containers:
 *
 * - The pod and the main container keep a privilege while its value is unchanged. Any container can
 *   use the Secrets that the main container can already read.
 * - A volume stays allowed only if it is unchanged and gets no new mounts.
 * - Another container keeps its privileges only while it, its volumes and the `sharedFields` are
 *   unchanged.
 */
import { getMember, toFields } from '../pod/fields.ts';
import { toNormalForm } from '../spec/index.ts';
import { type Found, find } from './paths.ts';
import { type Finding, getItem, listUsers, type Pod } from './pod.ts';
import { listSecrets } from './references.ts';

type CheckedPod = Pod & { readonly findings: readonly Finding[] };

/** Pod fields that let one container access another's processes, or redirect its connections. */
const sharedFields = 'shareProcessNamespace|hostAliases|dnsConfig|dnsPolicy';

/** Returns the findings that aren't grandfathered. @param isSpec see `PodContext` */
export function withoutKept(
  pod: CheckedPod,
  present: readonly CheckedPod[],
  isSpec: boolean,
): readonly Finding[] {
  if (present.length === 0) return pod.findings;
  const toId = createIds();
  const had = present.map((each) => new Set(listAllKeys(each, toId)));
  const isKept = (keys: readonly string[]) => had.some((set) => keys.every((key) => set.has(key)));
  const keptVolumes = new Set(
    pod.volumes.filter((volume) => isKept(toVolumeKeys(pod, volume, toId))),
  );
  const findings = withoutReadableSecrets(pod, present);
  const rejected = findings.filter((finding) => {
    const affectsMain = () => listUsers(pod, finding).includes(pod.main);
    if (isSpec && finding.kind !== 'access' && affectsMain()) return true;
    const volume = finding.path[1] === 'volumes' ? getItem(pod, finding) : undefined;
    return volume ? !keptVolumes.has(volume) : !isKept(toFindingKeys(pod, finding, toId));
  });
  if (rejected.length > 0) return rejected;

  // One finding per container or volume is enough. A volume can have hundreds, and as many mounts.
  const byItem = new Map(
    findings.filter(({ kind }) => kind !== 'image').map((each) => [getItem(pod, each), each]),
  );
  const privilegedContainers = new Set(
    [...byItem.values()].flatMap((each) => listUsers(pod, each)),
  );
  const changedVolumes = pod.volumes.filter((volume) => !keptVolumes.has(volume));
  return pod.containers
    .filter((container) => container !== pod.main && privilegedContainers.has(container))
    .flatMap((container) => {
      const name = String(getMember(container.value, 'name'));
      const message = `must not change, because it affects the container ${name}, which has privileges that only an admin can grant`;
      return [
        ...changedVolumes.filter((volume) => listUsers(pod, volume).includes(container)),
        ...listSharedFields(pod).filter((field) => !isKept([toKey(pod, container, field, toId)])),
      ].map((found): Finding => ({ ...found, kind: 'access', rule: 'Kept Containers', message }));
    });
}

function withoutReadableSecrets(pod: CheckedPod, present: readonly Pod[]): readonly Finding[] {
  const readable = new Set(present.flatMap(listReadableSecrets));
  if (readable.size === 0) return pod.findings;
  const paths = listSecrets(pod)
    .filter(({ keys }) => keys.length > 0)
    .filter(
      ({ name, keys }) =>
        readable.has(`${name}/`) || keys.every((key) => readable.has(`${name}/${key}`)),
    )
    .map(({ path }) => path.join());
  const allowed = new Set(paths);
  return pod.findings.filter(({ path }) => !allowed.has(path.join()));
}

/**
 * The Secret keys that the main container can read, as `name/key`. Mounts with a subPath don't
 * count, because they only expose part of a volume.
 */
function listReadableSecrets(pod: Pod): readonly string[] {
  const isReadable = (item: Found | undefined) =>
    item === pod.main ||
    pod.getMounts(item).some(({ container, value }) => {
      const { subPath, subPathExpr, mountPath } = toFields(value);
      return container === pod.main && mountPath !== undefined && !subPath && !subPathExpr;
    });
  const containers = pod.containers.filter(isReadable);
  return listSecrets({ ...pod, containers, volumes: pod.volumes.filter(isReadable) }).flatMap(
    ({ name, keys }) => keys.map((key) => `${name}/${key}`),
  );
}

function listSharedFields({ spec }: Pod): readonly Found[] {
  return find(spec, sharedFields).filter(({ value }) => value !== false);
}

function listAllKeys(pod: CheckedPod, toId: ToId): readonly string[] {
  return [
    ...pod.findings.flatMap((finding) => toFindingKeys(pod, finding, toId)),
    ...pod.volumes.flatMap((volume) => toVolumeKeys(pod, volume, toId)),
    ...listSharedFields(pod).flatMap((field) =>
      pod.containers.map((container) => toKey(pod, container, field, toId)),
    ),
  ];
}

function toFindingKeys(pod: Pod, finding: Finding, toId: ToId): readonly string[] {
  const { affinity, automountServiceAccountToken } = toFields(pod.spec.value);
  const [, field] = finding.path;
  const key = toKey(
    pod,
    getItem(pod, finding),
    field === 'affinity' ? { ...finding, value: affinity } : finding,
    toId,
  );
  // The token is a separate privilege: a pod that doesn't mount it today can't start mounting it.
  const hasToken = field === 'serviceAccountName' && automountServiceAccountToken !== false;
  return hasToken ? [key, `${key} token`] : [key];
}

function toVolumeKeys(pod: Pod, volume: Found, toId: ToId): readonly string[] {
  const mounts = pod.getMounts(volume).map(({ container, value }) => {
    const { mountPath: _path, ...mount } = toFields(value);
    return toKey(pod, container, { path: [], value: mount }, toId);
  });
  return ['', ...mounts].map((mount) => `${toId(volume.value)} ${mount}`);
}

/** Identifies a value in a container, independent of list indexes. */
function toKey(pod: Pod, container: Found | undefined, { path, value }: Found, toId: ToId): string {
  const owner = container === pod.main ? 'main' : toId(container?.value);
  return `${owner} ${path.filter((step) => typeof step === 'string').join()} ${toId(value)}`;
}

/**
 * Maps equivalent values to the same number. Keys use it because a container can appear in
 * thousands of them.
 */
type ToId = (value: unknown) => number;

function createIds(): ToId {
  const byText = new Map<string, number>();
  const byValue = new Map<unknown, number>();
  // The pods are mostly copies of each other, and plain JSON is much cheaper than the normal form.
  const normalForms = new Map<string, string>();
  return (value) => {
    const known = byValue.get(value);
    if (known !== undefined) return known;
    const json = JSON.stringify(value);
    const text = normalForms.get(json) ?? toNormalForm(value, '');
    normalForms.set(json, text);
    const id = byText.get(text) ?? byText.size;
    byText.set(text, id);
    byValue.set(value, id);
    return id;
  };
}
