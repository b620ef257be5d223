/**
 * Tests of streams: lease consumers as processes, and checks of the records that they have stored.
 * Separate from the other exports, because most tests don't need the generated code.
 */
export {
  checkPositions,
  checkStored,
  type PlacedRecord,
  type StoredProblems,
} from './check-stored.ts';
export { type LeaseConsumer, startLeaseConsumer } from './lease-consumer.ts';
export { type StreamServers, standInAws, standInEnv } from './stand-ins.ts';
export {
  openRecordLog,
  type RecordLog,
  type StoredRecord,
  toStoredRecord,
} from './stored-records.ts';
export { streamMessages } from './stream-messages.ts';
