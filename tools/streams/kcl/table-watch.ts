/** Reads the lease table continuously: its rows, and the owner of each lease. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type AttributeValue,
  paginateScan,
  ResourceNotFoundException,
  UpdateItemCommand,
} from '@aws-sdk/client-dynamodb';
import { connectDynamodb } from '@windlass/lease-table';
import { standInAws } from '@windlass/testkit/streams';
import { countOwners } from '../fleet/render.ts';
import type { TableRows } from './checks.ts';

export type Row = Readonly<Record<string, AttributeValue>>;
type Rows = ReadonlyMap<string, Row>;

export type TableWatch = {
  /** The rows of the last read, by key. Empty before the table exists. */
  readonly rows: () => Rows;
  /** Wall clock time of the last read. */
  readonly seenMs: () => number;
  /** Rows that are unfinished leases. */
  readonly leases: () => Rows;
  /** Number of leases by owner. `-` means no owner. */
  readonly owners: () => ReadonlyMap<string, number>;
  /** The worker that holds the lock of KCL's leader. Null if there is none. */
  readonly leader: () => Promise<string | null>;
  /** Adds an unknown attribute to every lease, and returns what must be preserved. */
  readonly mark: () => Promise<TableRows>;
  readonly close: () => Promise<void>;
};

const pollMs = 500;
/** The stand-in can be slow while the Java workers start. */
const attemptDeadlineMs = 30_000;
const markName = 'team';

export function watchTable(url: string, application: string): TableWatch {
  const dynamodb = connectDynamodb({ ...standInAws, endpoint: url, attemptDeadlineMs });
  const { client } = dynamodb;
  let rows: Rows = new Map();
  let seenMs = 0;
  const over = new AbortController();
  const scan = async (TableName: string, keyName: string): Promise<Rows> => {
    const found = new Map<string, Row>();
    try {
      const pages = paginateScan({ client }, { TableName, ConsistentRead: true });
      for await (const { Items = [] } of pages) {
        for (const row of Items) found.set(row[keyName]?.S ?? '', row);
      }
    } catch (error) {
      // The first worker creates the table.
      if (!(error instanceof ResourceNotFoundException)) throw error;
    }
    return found;
  };
  const watching = (async () => {
    while (!over.signal.aborted) {
      const requestedMs = Date.now();
      try {
        rows = await scan(application, 'leaseKey');
        seenMs = requestedMs;
      } catch {
        // The stand-in is overloaded, so keep the result of the last read.
      }
      await sleep(pollMs);
    }
  })();
  const leases = () => new Map([...rows].filter(([, row]) => isOpenLease(row)));
  return {
    rows: () => rows,
    seenMs: () => seenMs,
    leases,
    owners: () => countOwners([...leases().values()].map(findOwner)),
    leader: async () => {
      const older = await scan(`${application}-CoordinatorState`, 'key');
      return (rows.get('Leader') ?? older.get('Leader'))?.['ownerName']?.S ?? null;
    },
    mark: async () => {
      const value = { S: 'orders' };
      const keys = [...leases().keys()];
      for (const key of keys) {
        await client.send(
          new UpdateItemCommand({
            TableName: application,
            Key: { leaseKey: { S: key } },
            UpdateExpression: 'SET #mark = :mark',
            ExpressionAttributeNames: { '#mark': markName },
            ExpressionAttributeValues: { ':mark': value },
          }),
        );
      }
      return new Map(keys.map((key) => [key, { [markName]: value }]));
    },
    close: async () => {
      over.abort();
      await watching;
      dynamodb.close();
    },
  };
}

/** During a handover, the lease still belongs to its old owner. */
export function findOwner(row: Row): string | null {
  return row['checkpointOwner']?.S ?? row['leaseOwner']?.S ?? null;
}

function isOpenLease(row: Row): boolean {
  const entityType = row['entityType']?.S ?? 'LEASE';
  const checkpoint = row['checkpoint']?.S;
  return entityType === 'LEASE' && checkpoint !== undefined && checkpoint !== 'SHARD_END';
}
