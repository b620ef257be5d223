/** Limits what a spec costs to check, store and list (ADR 0090). Check these before other rules. */
import type { SpecProblem } from '@windlass/base';
import { type Fields, getMember, split, toFields, toItems } from '../pod/fields.ts';
import { readRestored, type SpecChange } from './operation-change.ts';

/** A deployment keeps this many of its newest revisions, and older ones that are still needed. */
export const revisionsKept = 100;

/** Whether a revision is old enough to have been pruned. */
export function mayBePruned(revision: number, newest: number): boolean {
  return revision <= newest - revisionsKept;
}

type Limit = {
  readonly max: number;
  /** Follows a number in the message. */
  readonly unit: string;
  /** Takes a whole spec, or one of its fields. */
  readonly measure: (fields: Fields) => number;
};

/** For comparison: Argo CD's server, which is unusually large, has 13 kB and about 600 values. */
const limits: readonly Limit[] = [
  { max: 20, unit: 'containers', measure: countContainers },
  // Each revision, ReplicaSet and pod has a copy.
  { max: 64 * 1_024, unit: 'bytes of JSON', measure: countBytes },
  // The CPU time of the checks depends on the values, not on the bytes.
  { max: 1_500, unit: 'JSON values', measure: (fields) => listMembers(fields).length },
  // The preflight check reads each one.
  { max: 64, unit: 'references to different objects', measure: countReferences },
  // A terminating pod keeps its resources, and delays the drain of its node.
  { max: 3_600, unit: 'seconds of grace period', measure: findLongestGracePeriod },
];

/** Small fields that every deployment must be able to change, even at a limit. */
const uncounted: ReadonlySet<string> = new Set(['image', 'replicas', 'paused', 'restartedAt']);

/**
 * One problem for each exceeded limit, with the field that has grown most.
 *
 * @param before the spec until now. A spec can stay above a limit as long as no field grows
 */
export function checkSpecLimits(spec: Fields, before: Fields = {}): readonly SpecProblem[] {
  const [, counted] = split(spec, uncounted);
  return limits.flatMap(({ max, unit, measure }) => {
    const total = measure(counted);
    if (total <= max) return [];
    const field = findMostGrown(counted, before, measure);
    if (field === undefined) return [];
    const message = `must not take the spec above ${max} ${unit}; it would have ${total}`;
    return [{ field, message, limit: max }];
  });
}

/** For a queued change, which `rebaseSpec` may have merged into another spec than the API did. */
export function checkRebasedLimits(
  { spec, patch }: SpecChange,
  applied: Fields | undefined,
): readonly SpecProblem[] {
  const isMerged = applied !== undefined && patch !== null && readRestored(patch) === undefined;
  return isMerged ? checkSpecLimits(spec, applied) : [];
}

function findMostGrown(spec: Fields, before: Fields, measure: Limit['measure']) {
  const grown = Object.keys(spec)
    .map((field) => ({
      field,
      growth: measure({ [field]: spec[field] }) - measure({ [field]: before[field] }),
    }))
    .filter(({ growth }) => growth > 0);
  return grown.toSorted((left, right) => right.growth - left.growth)[0]?.field;
}

/** Includes the main container. */
function countContainers({ containers, initContainers }: Fields): number {
  return 1 + toItems(containers).length + toItems(initContainers).length;
}

const utf8 = new TextEncoder();

/** The contents of `files` have their own limit. */
function countBytes({ files, ...fields }: Fields): number {
  const paths = toItems(files).map(({ path }) => path);
  return utf8.encode(JSON.stringify(fields) + paths.join('')).length;
}

const referenceField = /^(secret|configMap|persistentVolumeClaim|database)(?:Ref|KeyRef)?$/;

function countReferences(fields: Fields): number {
  const references = new Set<string>();
  for (const [key, value] of listMembers(fields)) {
    const kind = referenceField.exec(key)?.[1];
    const { name, secretName, claimName } = toFields(value);
    if (kind !== undefined) references.add(`${kind}/${String(name ?? secretName ?? claimName)}`);
  }
  const pullSecrets = getMember(fields, 'imagePullSecrets');
  return references.size + (Array.isArray(pullSecrets) ? pullSecrets.length : 0);
}

/** A probe can override the grace period of the pod. */
function findLongestGracePeriod(fields: Fields): number {
  const periods = listMembers(fields)
    .filter(([key]) => key === 'terminationGracePeriodSeconds')
    .map(([, value]) => (typeof value === 'number' ? value : 0));
  return Math.max(0, ...periods);
}

/** The members of objects and the items of lists, at every depth. */
function listMembers(fields: Fields): readonly (readonly [key: string, value: unknown])[] {
  const members = Object.entries(fields);
  // The loop also visits the members that it appends.
  for (const [, value] of members) {
    if (typeof value !== 'object' || value === null) continue;
    for (const member of Object.entries(value)) members.push(member);
  }
  return members;
}
