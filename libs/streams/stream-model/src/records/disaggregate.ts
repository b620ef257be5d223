/**
 * Splits an aggregated record into its sub-records. A record that isn't a valid aggregate is returned
 * unchanged, as a plain record. So no data is lost.
 *
 * The whole aggregate is checked before the first sub-record is returned. The largest ones take a second, so
 * this happens in steps: the part `working` lets the caller do other work in between. Partition keys are
 * hashed later, when the sub-records are returned. `workMax` limits all steps except the MD5 of the whole.
 *
 * Memory: 4 bytes for the position of each entry of the two tables, and 1 byte for whether its key
 * is in range. An entry takes at least 2 bytes of the record, so this is at most 2.5 times the
 * record's size. Sub-records are created one at a time, and their data are views of the record.
 * Time is proportional to the size: each byte is read four times, and each key is hashed once.
 */
import { assert } from '@windlass/base';
import { createHashKeyMatcher, type HashKeyMatcher, type KeyMatch } from './hash-keys.ts';
import {
  AggregateField,
  digestBytes,
  type Md5,
  magic,
  RecordField,
  type ShardHashRange,
  type SubRecord,
} from './types.ts';
import { type Cursor, createCursor, decodeUtf8, nextField } from './wire.ts';

/**
 * `no-magic`, `too-short`, `bad-digest`: an ordinary record. `malformed`: not a valid message, or it has
 * indices without an entry, partition keys that are too long, or invalid explicit hash keys. `too-many`: more
 * than `subRecordsMax`.
 */
type PlainReason = 'no-magic' | 'too-short' | 'bad-digest' | 'malformed' | 'too-many';

/** The parts of a Kinesis record, in order. */
export type Part =
  /** The record isn't an aggregate. There are no other parts then, except `working`. */
  | { readonly kind: 'plain'; readonly reason: PlainReason }
  /** A sub-record in the shard's range. */
  | { readonly kind: 'record'; readonly record: SubRecord }
  /** A sub-record outside the shard's range, which is left out. */
  | { readonly kind: 'outside'; readonly subSequenceNumber: number }
  /** There is more work to do. The caller can let other tasks of the event loop run first. */
  | { readonly kind: 'working' };

export type DisaggregationBounds = {
  readonly subRecordsMax: number;
  /** Work between two `working` parts, in fields that are read. Hashing a key counts as `hashWork` fields. */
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

/** Hashing a key takes as long as reading this number of fields. */
const hashWork = 20;

/**
 * Kinesis allows keys of up to 256 characters. Each sub-record has its own copy of its key, so a key of several
 * megabytes that many sub-records use would fill the memory.
 */
const partitionKeyBytesMax = 1_024;

/**
 * After a reshard, an aggregate can contain records of another shard. The producer sends these records again, so
 * they are left out here, one by one. KCL drops the whole aggregate instead. This loses the other records if the
 * producer doesn't send them again. If it does send the whole aggregate again, our caller gets the other records
 * twice, which is better than losing them.
 */
export function* disaggregate(
  data: Uint8Array,
  shard: ShardHashRange,
  md5: Md5,
  bounds: DisaggregationBounds = disaggregationBounds,
): Generator<Part, undefined> {
  const reason = yield* splitAggregate(data, shard, md5, bounds);
  if (reason !== null) yield { kind: 'plain', reason };
}

/** Returns why the record isn't an aggregate; null if it is one. */
function* splitAggregate(
  data: Uint8Array,
  shard: ShardHashRange,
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
  if (sizes.records > subRecordsMax) return 'too-many';
  const aggregate = yield* readTables(data, end, sizes, work);
  const checks = createKeyChecks(aggregate, createHashKeyMatcher(shard, md5), work);
  if (!(yield* areRecordsValid(aggregate, checks, work))) return 'malformed';
  yield* subRecords(aggregate, checks, work);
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

type KeyChecks = {
  /** Whether the keys of a record exist and are valid. Hashes nothing. */
  readonly hasKeys: (record: RecordFields) => boolean;
  readonly isInside: (record: RecordFields) => boolean;
};

function createKeyChecks(aggregate: Aggregate, matcher: HashKeyMatcher, work: Work): KeyChecks {
  const { data, end, explicitHashKeys, partitionKeys } = aggregate;
  const entry = createCursor(data, 0, end);
  const matchPartitionKey = memoize(partitionKeys, (position) => {
    work.done += hashWork;
    return matcher.ofPartitionKey(readContentAt(entry, position));
  });
  const matchExplicitKey = memoize(explicitHashKeys, (position) =>
    matcher.ofExplicitKey(readContentAt(entry, position)),
  );
  const isShort = (position: number) =>
    readContentAt(entry, position).length <= partitionKeyBytesMax;
  return {
    hasKeys: ({ partitionKey, explicitHashKey }) => {
      const position = partitionKeys[partitionKey];
      if (position === undefined || !isShort(position)) return false;
      return explicitHashKey === none || matchExplicitKey(explicitHashKey) !== 'not-a-key';
    },
    isInside: ({ partitionKey, explicitHashKey }) => {
      const isByPartition = explicitHashKey === none;
      return (
        (isByPartition ? matchPartitionKey(partitionKey) : matchExplicitKey(explicitHashKey)) ===
        'in'
      );
    },
  };
}

/** Whether all records are complete, with valid keys. */
function* areRecordsValid(
  aggregate: Aggregate,
  { hasKeys }: KeyChecks,
  work: Work,
): Generator<Part, boolean> {
  const walk = walkRecords(aggregate, work);
  for (let record = nextRecord(walk); record !== null; record = nextRecord(walk)) {
    if (record === 'working') yield working;
    else if (record === 'malformed' || !hasKeys(record)) return false;
  }
  return true;
}

/** Stores one byte for each entry of the table, so that a key is hashed only once, even if many records use it. */
function memoize(
  table: Uint32Array,
  matchAt: (position: number) => KeyMatch,
): (index: number) => KeyMatch {
  const matches: readonly KeyMatch[] = ['in', 'out', 'not-a-key'];
  const known = new Uint8Array(table.length);
  return (index) => {
    const position = table[index];
    if (position === undefined) return 'not-a-key';
    if (known[index] === 0) known[index] = 1 + matches.indexOf(matchAt(position));
    return matches[(known[index] ?? 0) - 1] ?? 'not-a-key';
  };
}

function* subRecords(
  aggregate: Aggregate,
  { isInside }: KeyChecks,
  work: Work,
): Generator<Part, undefined> {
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
    if (isInside(record)) {
      const { partitionKey, explicitHashKey, dataStart, dataEnd } = record;
      const subRecord = {
        partitionKey: textAt(aggregate.partitionKeys, partitionKey),
        explicitHashKey:
          explicitHashKey === none ? null : textAt(aggregate.explicitHashKeys, explicitHashKey),
        data: aggregate.data.subarray(dataStart, dataEnd),
        subSequenceNumber,
      };
      yield { kind: 'record', record: subRecord };
    } else yield { kind: 'outside', subSequenceNumber };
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
