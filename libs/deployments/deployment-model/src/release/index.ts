/** The command that must succeed before pods with a new image start. Pure. */
export type { ReleaseRecord } from './record.ts';
