/** The labels by which Windlass recognises its objects in a cluster. */

export const labelNames = {
  managedBy: 'app.kubernetes.io/managed-by',
  name: 'app.kubernetes.io/name',
  user: 'windlass.dev/user',
  /** Of a namespace. */
  team: 'windlass.dev/team',
} as const;

/** Value of the managed-by label on all objects that Windlass creates. */
export const managerName = 'windlass';

/** The service account that a team's databases can share. No other pod may use it. */
export const databaseAccountName = 'windlass-databases';

const labelValueLengthMax = 63;
const hashedPrefix = 'sha256-';
/** 160 bits, so that a collision between two user IDs is infeasible. */
const hashedLength = 40;

/**
 * A user ID as a label value. If it isn't valid as one, the result is `sha256-` and the first 40
 * hex digits of its hash. IDs that start with `sha256-` are hashed too, so two users never have the
 * same value. The exact ID is in the annotation `windlass.dev/user-id`.
 *
 * @param sha256Hex returns the SHA-256 of the text's UTF-8 bytes, in hex
 */
export function userLabelValue(userId: string, sha256Hex: (text: string) => string): string {
  const plain =
    userId.length <= labelValueLengthMax &&
    /^[A-Za-z0-9](?:[A-Za-z0-9_.-]*[A-Za-z0-9])?$/.test(userId) &&
    !userId.startsWith(hashedPrefix);
  return plain ? userId : `${hashedPrefix}${sha256Hex(userId).slice(0, hashedLength)}`;
}

/** True for an object that any installation of Windlass has created. */
export function isManaged(metadata: {
  readonly labels?: Readonly<Record<string, string>> | undefined;
}): boolean {
  return metadata.labels?.[labelNames.managedBy] === managerName;
}
