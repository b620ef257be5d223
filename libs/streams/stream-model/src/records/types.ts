/**
 * The aggregated records of the Kinesis Producer Library (KPL), as AWS documents them
 * (aggregation-format.md in awslabs/amazon-kinesis-producer): four magic bytes, a protobuf message, and
 * the MD5 of that message.
 *
 *   message AggregatedRecord { repeated string partition_key_table = 1;
 *                              repeated string explicit_hash_key_table = 2;
 *                              repeated Record records = 3; }
 *   message Record { required uint64 partition_key_index = 1; optional uint64 explicit_hash_key_index = 2;
 *                    required bytes data = 3; repeated Tag tags = 4; }
 */

/**
 * Returns 16 bytes. Injected, because a pure package can't import
 * `node:crypto`.
 */
export type Md5 = (bytes: Uint8Array) => Uint8Array;

export const magic: Uint8Array = new Uint8Array([0xf3, 0x89, 0x9a, 0xc2]);
export const digestBytes = 16;

/** Field numbers of the protobuf messages. */
export const AggregateField = { PartitionKey: 1, ExplicitHashKey: 2, Record: 3 } as const;
export const RecordField = { PartitionKeyIndex: 1, ExplicitHashKeyIndex: 2, Data: 3 } as const;

/** A record of an application. */
export type UserRecord = {
  readonly partitionKey: string;
  /** Decimal, 128 bits; null: the hash key is the MD5 of the partition key. */
  readonly explicitHashKey: string | null;
  readonly data: Uint8Array;
};

export type SubRecord = UserRecord & {
  /** Position in the aggregate, from 0. */
  readonly subSequenceNumber: number;
};
