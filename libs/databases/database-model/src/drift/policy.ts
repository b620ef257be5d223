/** What a database's owner wants to happen if its resource is edited directly. */
import { comparedFields } from '../spec/index.ts';

/** What to do if a field was edited. */
export const DriftAction = {
  /** Undo the edit with an operation. */
  Fix: 'fix',
  /** Only log and count it, so that an admin can decide. */
  Report: 'report',
  Ignore: 'ignore',
} as const;
export type DriftAction = (typeof DriftAction)[keyof typeof DriftAction];

export const driftFields = [...comparedFields, 'backupSchedule'] as const;
export type DriftField = (typeof driftFields)[number];

/** The action per field. The default is `fix`. */
export type DriftPolicy = Readonly<Partial<Record<DriftField, DriftAction>>>;
