/** Three-way merge: applies a change to an object that others change too. ADR 0062 has the rules. */
import { canonicalJson, isObject } from '@windlass/base';
import { type Fields, getMember, toFields, toItems } from '../pod/fields.ts';
import { isEquivalent } from '../spec/index.ts';

/** What we wrote last, what we want, and what the change sets even if these two are equal. All look like the live value. */
type Sides = Readonly<Record<'before' | 'after' | 'named', unknown>>;

/** Whether an item of this list keeps what others have added to it, even if we change it. */
type IsMerged = (list: string, item: Fields) => boolean;

/** Others can add items to these lists. All other lists are replaced. */
const keyedList = /^(?:containers|initContainers|env|volumes|volumeMounts|imagePullSecrets)$/;
/** A new order would only restart the pods. */
const unorderedList = /^(?:containers|volumes|imagePullSecrets)$/;
/** The members of these depend on each other. */
const indivisible = /^(?:strategy|seccompProfile|appArmorProfile|env)$/;
/** Kubernetes rejects a probe or a hook of two kinds. */
const handlerKinds = ['httpGet', 'tcpSocket', 'exec', 'grpc', 'sleep'];

/** The live value after the change. @param name of the value in its parent */
export function merge(
  live: unknown,
  sides: Sides,
  isMerged: IsMerged = () => false,
  name = '',
): unknown {
  const { before, after, named } = sides;
  const isUnchanged = isEqual(before, after);
  if (named === undefined && isUnchanged) return live;
  if (keyedList.test(name) && [live, after].some(Array.isArray)) {
    const items = mergeList(toItems(live), sides, isMerged, name);
    return items.length === 0 ? undefined : items;
  }
  if (name === 'ports' && isUnchanged) {
    // Adoptions of earlier versions lack this field.
    const ports = toItems(live).map(({ hostIP: _hostIP, ...port }) => port);
    if (Array.isArray(after) && isEquivalent(ports, after, name)) return live;
  }
  const isReplaced = named === null || indivisible.test(name) || getKind(live) !== getKind(after);
  if (!isObject(live) || isReplaced) return after;
  const names = [live, before, after, named].flatMap((each) => Object.keys(toFields(each)));
  const members = [...new Set(names)].flatMap((member) => {
    const present = getMember(live, member);
    const part = mapSides(sides, (side) => getMember(side, member));
    const merged = merge(present, part, isMerged, member);
    // Another spelling would restart the pods. The default pull policy depends on the image.
    const wrap = (value: unknown) => ({ image: live['image'], [member]: value });
    const isKept = merged === present || isEquivalent(wrap(merged), wrap(present), name);
    const value = isKept ? present : merged;
    return value === undefined ? [] : [[member, value] as const];
  });
  return members.length === 0 && after === undefined ? undefined : Object.fromEntries(members);
}

function mergeList(live: readonly Fields[], sides: Sides, isMerged: IsMerged, name: string) {
  const key = name === 'volumeMounts' ? 'mountPath' : 'name';
  const find = (list: unknown, item: Fields) =>
    toItems(list).find((each) => each[key] === item[key]);
  const ours = toItems(sides.after).flatMap((desired): readonly Fields[] => {
    const present = find(live, desired);
    const part = mapSides(sides, (list) => find(list, desired));
    // A rendered patch always has the main container's name.
    const isNamed = name !== 'containers' || Object.keys(toFields(part.named)).length > 1;
    const merged = merge(present, isNamed ? part : { ...part, named: undefined }, isMerged, name);
    if (!isObject(merged)) return [];
    // What others have added may be a right, which must not pass to another program.
    const isAlike = isEquivalent({ ...merged, resources: {} }, { ...present, resources: {} }, name);
    return [part.before !== undefined && (isAlike || isMerged(name, desired)) ? merged : desired];
  });
  const theirs = live.filter((item) => !find(sides.before, item) && !find(sides.after, item));
  if (unorderedList.test(name)) return inLiveOrder([...theirs, ...ours], live);
  // Each of theirs follows the items that it has followed: a variable can only refer to earlier ones.
  return theirs.reduce((items, item) => {
    const earlier = live.slice(0, live.indexOf(item));
    return items.toSpliced(items.findLastIndex((each) => find(earlier, each)) + 1, 0, item);
  }, ours);
}

/** New items come last. */
export function inLiveOrder(items: readonly Fields[], live: readonly Fields[]): readonly Fields[] {
  const order = [...live, ...items].map(({ name }) => name);
  return items.toSorted(
    (left, right) => order.indexOf(left['name']) - order.indexOf(right['name']),
  );
}

function mapSides({ before, after, named }: Sides, pick: (side: unknown) => unknown): Sides {
  return { before: pick(before), after: pick(after), named: pick(named) };
}

function getKind(value: unknown): string {
  return handlerKinds.filter((kind) => isObject(getMember(value, kind))).join();
}

function isEqual(left: unknown, right: unknown): boolean {
  return left === right || canonicalJson(left) === canonicalJson(right);
}

/** The JSON Merge Patch (RFC 7396) that turns the live value into the desired one. Undefined: nothing to change. */
export function toMergePatch(live: unknown, desired: unknown): unknown {
  if (isEqual(live, desired)) return undefined;
  if (!isObject(live) || !isObject(desired)) return desired ?? null;
  const members = Object.keys({ ...live, ...desired }).map(
    (name) => [name, toMergePatch(getMember(live, name), getMember(desired, name))] as const,
  );
  return Object.fromEntries(members.filter(([, patch]) => patch !== undefined));
}
