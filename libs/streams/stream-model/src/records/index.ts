/** Splits records that the KPL has aggregated. Pure. Start with types.ts. */
export { disaggregate } from './disaggregate.ts';
export type { UserRecord } from './types.ts';
