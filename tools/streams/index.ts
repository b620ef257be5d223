/** For benchmarks and the upgrade test: the producer's records, and the state of a fleet. */

export { pollUntilOk } from './fleet/poll.ts';
export { openFleetTables } from './fleet/tables.ts';
export { encodePayload } from './producer/payload.ts';
export { produce } from './producer/produce.ts';
export { type ProducedRecord, producedRecords, recordNames } from './producer/produced-records.ts';
