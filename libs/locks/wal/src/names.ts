/** File names in the folder. Numbers have 16 digits, so that names sort like numbers. */

const digits = 16;

export const lockName = 'lock';
export const markName = 'mark';
export const identityName = 'identity';
/** A received snapshot that isn't installed yet. */
export const receivedSuffix = '.received';

export function segmentName(number: number): string {
  return `segment-${pad(number)}`;
}

export function snapshotName(index: number, term: number): string {
  return `snapshot-${pad(index)}-${pad(term)}`;
}

/** The number of a segment, or null if this isn't a segment. */
export function parseSegmentName(name: string): number | null {
  const match = /^segment-(\d{16})$/.exec(name);
  return match === null ? null : Number(match[1]);
}

/** The index and term of a snapshot, or null if this isn't a snapshot. */
export function parseSnapshotName(name: string): { index: number; term: number } | null {
  const match = /^snapshot-(\d{16})-(\d{16})$/.exec(name);
  return match === null ? null : { index: Number(match[1]), term: Number(match[2]) };
}

function pad(number: number): string {
  return String(number).padStart(digits, '0');
}
