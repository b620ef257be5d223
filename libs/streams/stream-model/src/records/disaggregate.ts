/**
 * Splits an aggregated record into its sub-records. A record that isn't a valid aggregate is returned
 * unchanged, as a plain record. So no data is lost.
 *
 * The whole aggregate is checked before the first sub-record is returned. The largest ones take a second, so
 * this happens in steps: the part `working` lets the caller do other work in between. `workMax` limits all
 * steps except the MD5 of the whole.
 *
 * Memory: 4 bytes for the position of each entry of the two tables. An entry takes at least 2 bytes
 * of the record, so this is at most twice the record's size. Sub-records are created one at a time,
 * and their data are views of the record. Time is proportional to the size: each byte is read four times.
 */
import { assert } from '@windlass/base';
import {
  AggregateField,
  digestBytes,
  type Md5,
  magic,
  RecordField,
  type SubRecord,
} from './types.ts';
import { type Cursor, createCursor, decodeUtf8, nextField } from './wire.ts';

/**
 * `no-magic`: an ordinary record. All others start like an aggregate. `malformed`: not a valid message, or
 * it has indices without an entry, or keys that are too long. `empty`: no sub-records. `too-many`: more than
 * `subRecordsMax`.
 */
type PlainReason = 'no-magic' | 'too-short' | 'bad-digest' | 'malformed' | 'empty' | 'too-many';

/** The parts of a Kinesis record, in order. */
export type Part =
  /** The record isn't an aggregate. There are no other parts then, except `working`. */
  | { readonly kind: 'plain'; readonly reason: PlainReason }
  | { readonly kind: 'record'; readonly record: SubRecord }
  /** There is more work to do. The caller can let other tasks of the event loop run first. */
  | { readonly kind: 'working' };

export type DisaggregationBounds = {
  readonly subRecordsMax: number;
  /** Work between two `working` parts, in fields that are read. */
  readonly workMax: number;
};

/**
 * A sub-record takes at least 6 bytes, and a Kinesis record has at most 10 MiB (1 MiB by default). So no record
 * from Kinesis has more than `subRecordsMax`: this limit is for data from other sources.
 * `workMax` takes about 4 ms, and far less than 50 ms on a busy machine.
 */
export const disaggregationBounds: DisaggregationBounds = {
  subRecordsMax: 1_750_000,
  workMax: 50_000,
};

/**
 * Kinesis allows keys of up to 256 characters. Each sub-record has its own copy of its key, so a key of several
 * megabytes that many sub-records use would fill the memory.
 */
const keyBytesMax = 1_024;

/**
 * Returns all sub-records, even those whose keys hash to another shard. KCL drops those, because the KPL
 * sends them again after a reshard. But other producers mix the keys of all shards, and send each record once.
 */
export function* disaggregate(
  data: Uint8Array,
  md5: Md5,
  bounds: DisaggregationBounds = disaggregationBounds,
): Generator<Part, undefined> {
  const reason = yield* splitAggregate(data, md5, bounds);
  if (reason !== null) yield { kind: 'plain', reason };
}

/** Returns why the record isn't an aggregate; null if it is one. */
function* splitAggregate(
  data: Uint8Array,
  md5: Md5,
  { subRecordsMax, workMax }: DisaggregationBounds,
): Generator<Part, PlainReason | null> {
  if (!magic.every((byte, index) => data[index] === byte)) return 'no-magic';
  const end = data.length - digestBytes;
  if (end <= magic.length) return 'too-short';
  const digest = md5(data.subarray(magic.length, end));
  if (!digest.every((byte, index) => data[end + index] === byte)) return 'bad-digest';
  const work: Work = { done: 0, max: workMax };
  const sizes = yield* countEntries(createCursor(data, magic.length, end), work);
  if (sizes === null) return 'malformed';
  if (sizes.records === 0) return 'empty';
  if (sizes.records > subRecordsMax) return 'too-many';
  const aggregate = yield* readTables(data, end, sizes, work);
  if (!(yield* areRecordsValid(aggregate, work))) return 'malformed';
  yield* subRecords(aggregate, work);
  return null;
}

const working: Part = { kind: 'working' };

/** Work since the last `working`, in fields. */
type Work = { done: number; readonly max: number };

function shouldYield(work: Work): boolean {
  work.done += 1;
  if (work.done < work.max) return false;
  work.done = 0;
  return true;
}

type Sizes = {
  readonly partitionKeys: number;
  readonly explicitHashKeys: number;
  readonly records: number;
};

/** Null if the bytes aren't a message. */
function* countEntries(cursor: Cursor, work: Work): Generator<Part, Sizes | null> {
  const counts = [0, 0, 0, 0];
  let step = nextField(cursor);
  for (; step === 'field'; step = nextField(cursor)) {
    if (shouldYield(work)) yield working;
    const { number, isDelimited } = cursor.field;
    if (isDelimited && number < counts.length) counts[number] = (counts[number] ?? 0) + 1;
  }
  if (step === 'malformed') return null;
  const [, partitionKeys = 0, explicitHashKeys = 0, records = 0] = counts;
  return { partitionKeys, explicitHashKeys, records };
}

type Aggregate = {
  readonly data: Uint8Array;
  /** End of the message in `data`. */
  readonly end: number;
  /** Positions of the entries in `data`. */
  readonly partitionKeys: Uint32Array;
  readonly explicitHashKeys: Uint32Array;
};

function* readTables(
  data: Uint8Array,
  end: number,
  sizes: Sizes,
  work: Work,
): Generator<Part, Aggregate> {
  const partitionKeys = new Uint32Array(sizes.partitionKeys);
  const explicitHashKeys = new Uint32Array(sizes.explicitHashKeys);
  let [partitionKeyCount, explicitHashKeyCount] = [0, 0];
  const cursor = createCursor(data, magic.length, end);
  for (let at = cursor.at; nextField(cursor) === 'field'; at = cursor.at) {
    if (shouldYield(work)) yield working;
    const { number, isDelimited } = cursor.field;
    if (isDelimited && number === AggregateField.PartitionKey) {
      partitionKeys[partitionKeyCount] = at;
      partitionKeyCount += 1;
    } else if (isDelimited && number === AggregateField.ExplicitHashKey) {
      explicitHashKeys[explicitHashKeyCount] = at;
      explicitHashKeyCount += 1;
    }
  }
  return { data, end, partitionKeys, explicitHashKeys };
}

/** Whether all records are complete, with keys that exist and aren't too long. */
function* areRecordsValid(aggregate: Aggregate, work: Work): Generator<Part, boolean> {
  const { data, end, explicitHashKeys, partitionKeys } = aggregate;
  const entry = createCursor(data, 0, end);
  const isKey = (position: number | undefined) =>
    position !== undefined && readContentAt(entry, position).length <= keyBytesMax;
  const hasKeys = ({ explicitHashKey, partitionKey }: RecordFields) =>
    isKey(partitionKeys[partitionKey]) &&
    (explicitHashKey === none || isKey(explicitHashKeys[explicitHashKey]));
  const walk = walkRecords(aggregate, work);
  for (let record = nextRecord(walk); record !== null; record = nextRecord(walk)) {
    if (record === 'working') yield working;
    else if (record === 'malformed' || !hasKeys(record)) return false;
  }
  return true;
}

function* subRecords(aggregate: Aggregate, work: Work): Generator<Part, undefined> {
  const entry = createCursor(aggregate.data, 0, aggregate.end);
  const textAt = (table: Uint32Array, index: number) =>
    decodeUtf8(readContentAt(entry, table[index] ?? 0));
  const walk = walkRecords(aggregate, work);
  let subSequenceNumber = 0;
  for (let record = nextRecord(walk); record !== null; record = nextRecord(walk)) {
    if (record === 'working') {
      yield working;
      continue;
    }
    assert(record !== 'malformed', 'all records have been read before');
    const { partitionKey, explicitHashKey, dataStart, dataEnd } = record;
    const subRecord = {
      partitionKey: textAt(aggregate.partitionKeys, partitionKey),
      explicitHashKey:
        explicitHashKey === none ? null : textAt(aggregate.explicitHashKeys, explicitHashKey),
      data: aggregate.data.subarray(dataStart, dataEnd),
      subSequenceNumber,
    };
    yield { kind: 'record', record: subRecord };
    subSequenceNumber += 1;
  }
}

function readContentAt(cursor: Cursor, position: number): Uint8Array {
  cursor.at = position;
  nextField(cursor);
  return cursor.bytes.subarray(cursor.field.start, cursor.field.end);
}

/** A missing index. */
const none = -1;

/** Indices into the tables, and the position of the data. */
type RecordFields = {
  partitionKey: number;
  explicitHashKey: number;
  dataStart: number;
  dataEnd: number;
};

type RecordWalk = {
  readonly work: Work;
  readonly outer: Cursor;
  readonly inner: Cursor;
  isInRecord: boolean;
  /** The record that `nextRecord` has read. The object is reused. */
  readonly record: RecordFields;
};

function walkRecords({ data, end }: Aggregate, work: Work): RecordWalk {
  return {
    work,
    outer: createCursor(data, magic.length, end),
    inner: createCursor(data, 0, 0),
    isInRecord: false,
    record: { partitionKey: none, explicitHashKey: none, dataStart: none, dataEnd: none },
  };
}

/** `working`: call it again. Null: there are no more records. */
function nextRecord(walk: RecordWalk): RecordFields | 'malformed' | 'working' | null {
  const { outer, inner, record, work } = walk;
  while (!shouldYield(work)) {
    if (walk.isInRecord) {
      const step = nextField(inner);
      if (step === 'field') {
        storeField(inner, record);
        continue;
      }
      walk.isInRecord = false;
      const isWhole = record.partitionKey !== none && record.dataStart !== none;
      return step === 'end' && isWhole ? record : 'malformed';
    }
    if (nextField(outer) !== 'field') return null;
    if (outer.field.isDelimited && outer.field.number === AggregateField.Record) begin(walk);
  }
  return 'working';
}

function begin(walk: RecordWalk): void {
  const { inner, outer, record } = walk;
  inner.at = outer.field.start;
  inner.end = outer.field.end;
  record.partitionKey = none;
  record.explicitHashKey = none;
  record.dataStart = none;
  walk.isInRecord = true;
}

/** If a field occurs twice, the last one counts, as always in protobuf. Tags are ignored. */
function storeField({ field }: Cursor, record: RecordFields): void {
  if (field.number === RecordField.Data && field.isDelimited) {
    record.dataStart = field.start;
    record.dataEnd = field.end;
  } else if (field.isVarint && field.number === RecordField.PartitionKeyIndex) {
    record.partitionKey = field.value;
  } else if (field.isVarint && field.number === RecordField.ExplicitHashKeyIndex) {
    record.explicitHashKey = field.value;
  }
}
