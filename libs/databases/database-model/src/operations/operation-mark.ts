/**
 * An annotation on a database's resource names the last submitted operation. If PostgreSQL has no
 * record of that operation, the cluster is newer than the records, so a difference isn't drift.
 */
import { isObject, isUuid } from '@windlass/base';
import { type Driver, getRequestDriver, parseJson } from '../drivers/index.ts';
import {
  type ClusterObject,
  type DatabaseSpec,
  OperationType,
  RequestPhase,
  type SpecChange,
} from '../spec/index.ts';

export const markName = 'windlass.dev/operation';

/** The fields that operations change, and that `Driver.read` doesn't return. */
type UnreadFields = Pick<DatabaseSpec, 'config' | 'extensions' | 'backupSchedule'>;

export type OperationMark = {
  /** IDs sort by time. */
  readonly id: string;
  readonly type: OperationType;
  readonly before: UnreadFields;
  readonly after: UnreadFields;
};

/** The annotations for a merge patch of the resource. @param spec before the operation */
export function toMarkAnnotations(
  { id, type, change }: Pick<OperationMark, 'id' | 'type'> & { readonly change: SpecChange },
  spec: DatabaseSpec,
): Readonly<Record<string, string>> {
  const [before, after] = [spec, { ...spec, ...change }].map(
    ({ config, extensions, backupSchedule }) => ({
      config,
      extensions,
      backupSchedule,
    }),
  );
  return { [markName]: JSON.stringify({ id, type, before, after }) };
}

/** Reads the annotation. Null if it is missing or corrupt. */
export function readMark({ metadata }: ClusterObject): OperationMark | null {
  const mark = parseJson(metadata.annotations?.[markName] ?? 'null');
  if (!isObject(mark)) return null;
  const { id, before, after } = mark;
  const type = Object.values(OperationType).find((each) => each === mark['type']);
  if (typeof id !== 'string' || !isUuid(id) || type === undefined) return null;
  if (!isUnreadFields(before) || !isUnreadFields(after)) return null;
  return { id: id.toLowerCase(), type, before, after };
}

function isUnreadFields(value: unknown): value is UnreadFields {
  if (!isObject(value)) return false;
  const { config, extensions, backupSchedule } = value;
  return (
    isObject(config) &&
    Array.isArray(extensions) &&
    [...Object.values(config), ...extensions].every((each) => typeof each === 'string') &&
    (backupSchedule === null || typeof backupSchedule === 'string')
  );
}

/**
 * The spec that the resource has, or will have when the annotated operation has finished.
 *
 * @param request that operation's request to the operator; null if there is none
 */
export function readMarkedSpec(
  driver: Driver,
  { type, before, after }: OperationMark,
  resource: ClusterObject,
  request: ClusterObject | null,
): SpecChange {
  const phase = request && getRequestDriver(driver, type).read(request).phase;
  const isRunning = phase === RequestPhase.Pending || phase === RequestPhase.Progressing;
  const isEffective =
    driver.getMethod(type) !== 'request' || isRunning || phase === RequestPhase.Successful;
  const { config, extensions, backupSchedule } = isEffective ? after : before;
  const { version, ...found } = driver.read(resource).spec;
  return {
    config,
    extensions,
    backupSchedule,
    ...found,
    // Empty until the operator has chosen one.
    ...(version !== '' && { version }),
    ...(isRunning && request !== null && getRequestDriver(driver, type).getChange(request)),
  };
}
