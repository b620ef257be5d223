/**
 * Compares specs semantically: Kubernetes fills in defaults, drops empty values, and writes 0.5 as
 * 500m.
 */
import { canonicalJson, isObject } from '@windlass/base';
import { parseQuantityNanos } from '@windlass/kube-model';
import { timeoutSecondsDefault } from '../jobs/job-spec.ts';
import { withoutDefaults } from '../pod/defaults.ts';
import { type Fields, getMember } from '../pod/fields.ts';
import { toPod } from '../pod/index.ts';
import { specDefaults } from './deployment-manifest.ts';
import { sortFiles } from './files.ts';
import type { DeploymentSpec } from './types.ts';

/**
 * Values that are equivalent to an unset field, keyed by field name at any depth. `securityContext`
 * has none, because admission policies distinguish an explicit `false`. If an entry is missing, an
 * unchanged PUT may add a revision.
 */
const implied: Readonly<Record<string, readonly unknown[]>> = {
  accessMode: ['ReadWriteOnce'],
  createServiceAccount: [false],
  defaultReadinessProbe: [true],
  effect: [''],
  enableServiceLinks: [true],
  hostIPC: [false],
  hostNetwork: [false],
  hostPID: [false],
  initialDelaySeconds: [0],
  locks: [false],
  maxSurge: ['25%'],
  maxUnavailable: ['25%'],
  medium: [''],
  operator: ['Equal'],
  optional: [false],
  path: [''],
  paused: [false],
  preStopSleep: [true],
  readOnly: [false],
  serviceAccount: ['default'],
  serviceAccountName: ['default'],
  stdin: [false],
  subPath: [''],
  suspend: [false],
  timeZone: ['UTC'],
  tty: [false],
  type: ['ClusterIP', 'RollingUpdate'],
  value: [''],
};

/** Maps with user-defined keys. */
const textMap = /^(?:labels|annotations|nodeSelector|matchLabels|volumeAttributes)$/;

/** Other empty objects have a meaning: `emptyDir: {}` is a volume, and `namespaceSelector: {}` selects everything. */
export const sameIfEmpty =
  /^(?:labels|annotations|metadata|nodeSelector|affinity|lifecycle|strategy|rollingUpdate|capabilities|requests|limits|resources|podResources|securityContext|containerSecurityContext)$/;

export function isSameSpec(left: DeploymentSpec, right: DeploymentSpec): boolean {
  // 0 is the default of Kubernetes, but it declines ours.
  if (left.minReadySeconds !== right.minReadySeconds) return false;
  return isEquivalent({ ...specDefaults, ...left }, { ...specDefaults, ...right }, 'spec');
}

/** Whether both specs have the same pods, apart from the time of the last restart. */
export function hasSamePodFields(left: DeploymentSpec, right: DeploymentSpec): boolean {
  const [first, second] = [left, right].map((spec) => toPod({ ...specDefaults, ...spec }, ''));
  return (
    isEquivalent(first, second, 'template') &&
    isEquivalent(left.files ?? [], right.files ?? [], 'files')
  );
}

/** @param name the key of both values in their parent, such as `containers` */
export function isEquivalent(left: unknown, right: unknown, name: string): boolean {
  // Most values that are compared are identical, and that is much cheaper to see.
  if (isSameJson(left, right)) return true;
  const [first, second] = withoutCommonItems(left, right);
  return isSameJson(toNormalValue(first, name), toNormalValue(second, name));
}

/**
 * Removes the list items that are identical in both values, at any depth. They can't make a
 * difference, and a change of a pod's image then doesn't normalize hundreds of variables.
 */
function withoutCommonItems(left: unknown, right: unknown): readonly [unknown, unknown] {
  if (Array.isArray(left) && left === right) return [[], []];
  if (Array.isArray(left) && Array.isArray(right) && left.length === right.length) {
    const pairs = [];
    for (const [at, item] of left.entries()) {
      if (!isSameJson(item, right[at])) pairs.push(withoutCommonItems(item, right[at]));
    }
    return [pairs.map(([first]) => first), pairs.map(([, second]) => second)];
  }
  if (!isObject(left) || !isObject(right)) return [left, right];
  const [first, second] = [{ ...left }, { ...right }];
  for (const name of Object.keys(left).filter((each) => Object.hasOwn(right, each)))
    [first[name], second[name]] = withoutCommonItems(left[name], right[name]);
  return [first, second];
}

/** Ignores the order of members, and those that are undefined. */
export function isSameJson(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (Array.isArray(left) && Array.isArray(right)) return haveSameItems(left, right);
  return isObject(left) && isObject(right) && haveSameMembers(left, right);
}

function haveSameItems(left: readonly unknown[], right: readonly unknown[]): boolean {
  if (left.length !== right.length) return false;
  for (let at = 0; at < left.length; at += 1) {
    if (!isSameJson(left[at], right[at])) return false;
  }
  return true;
}

/** Counts the members first, because a live object usually has defaults beside its large values. */
function haveSameMembers(left: Fields, right: Fields): boolean {
  if (countMembers(left) !== countMembers(right)) return false;
  for (const name in left) {
    const member = left[name];
    if (member !== undefined && !isSameJson(member, getMember(right, name))) return false;
  }
  return true;
}

function countMembers(fields: Fields): number {
  let count = 0;
  for (const name in fields) if (fields[name] !== undefined) count += 1;
  return count;
}

/** Serializes a value so that equivalent values give the same text. */
export function toNormalForm(value: unknown, name: string): string {
  return canonicalJson(toNormalValue(value, name));
}

function toNormalValue(value: unknown, name: string): unknown {
  return normalize(withoutDefaults(value, name), name) ?? null;
}

function normalize(value: unknown, name: string, parent = ''): unknown {
  if (Array.isArray(value))
    return name === 'files' ? sortFiles(value) : value.map((item) => normalize(item, name));
  if (
    typeof value === 'string' &&
    (/^(?:size|sizeLimit|divisor)$/.test(name) || /^(?:requests|limits)$/.test(parent))
  ) {
    return String(parseQuantityNanos(value) ?? value);
  }
  if (!isObject(value) || textMap.test(name)) return value;
  const members = Object.entries(value)
    .map(([key, member]) => [key, normalize(member, key, name)] as const)
    .filter(([key, member]) => {
      if (Array.isArray(member)) return member.length > 0;
      if (isObject(member)) return Object.keys(member).length > 0 || !sameIfEmpty.test(key);
      // A disruption budget has no default.
      if (key === 'maxUnavailable' && name !== 'strategy') return true;
      if (key === 'preStopSleep' && !value['service']) return false;
      if (key === 'targetPort') return member !== value['port'];
      if (name === 'jobs' && key === 'timeoutSeconds') return member !== timeoutSecondsDefault.job;
      if (name === 'ingress' && key === 'path') return member !== '/';
      const isImplied = Object.hasOwn(implied, key) && implied[key]?.includes(member) === true;
      return member !== undefined && !isImplied;
    });
  return Object.fromEntries(members);
}
