/** The servers of one test file, and the tables on them. */
import { randomBytes } from 'node:crypto';
import { type AttributeValue, DeleteTableCommand, ScanCommand } from '@aws-sdk/client-dynamodb';
import { connectDynamodb, type Dynamodb } from '@windlass/lease-table';
import {
  type OwnServer,
  ownServer,
  type RunningDynamodb,
  type RunningKinesis,
  startDynamodb,
  startKinesis,
} from '@windlass/testkit';
import { standInAws } from '@windlass/testkit/streams';
import { afterAll, beforeAll, vi } from 'vitest';

export type TestServers = {
  readonly kinesis: () => RunningKinesis;
  /** Keeps its tables when it restarts. */
  readonly dynamodb: () => OwnServer<RunningDynamodb>;
  /** All rows of a table, unchanged. */
  readonly rows: (tableName: string) => Promise<readonly Row[]>;
  readonly deleteTable: (tableName: string) => Promise<void>;
};

export type Row = Readonly<Record<string, AttributeValue>>;

/** A test starts several processes, and takes 5 to 10 s on an idle machine. */
const testTimeoutMs = 600_000;

/** On a busy machine, a response can take seconds. The timeout of the test is the limit. */
const responseMsMax = 120_000;

/** For reads and writes by the test itself. */
export function connectTables(endpoint: string): Dynamodb {
  return connectDynamodb({
    ...standInAws,
    endpoint,
    connectDeadlineMs: responseMsMax,
    attemptDeadlineMs: responseMsMax,
    retry: { callDeadlineMs: responseMsMax },
  });
}

/** Call this at the top of a test file. */
export function testServers(): TestServers {
  vi.setConfig({ testTimeout: testTimeoutMs });
  let kinesis: OwnServer<RunningKinesis> | null = null;
  let tables: OwnServer<RunningDynamodb> | null = null;
  let dynamodb: Dynamodb | null = null;
  beforeAll(async () => {
    [kinesis, tables] = await Promise.all([
      ownServer(startKinesis, {}),
      ownServer(startDynamodb, {}),
    ]);
    dynamodb = connectTables(tables.current().url);
  });
  afterAll(async () => {
    dynamodb?.close();
    await Promise.all([kinesis?.drop(), tables?.drop()]);
  });
  return {
    kinesis: () => requireStarted(kinesis).current(),
    dynamodb: () => requireStarted(tables),
    rows: async (tableName) => {
      const { call, client } = requireStarted(dynamodb);
      const command = new ScanCommand({ TableName: tableName, ConsistentRead: true });
      const scanned = await call({ operation: 'scan', tableName, access: 'read' }, (abortSignal) =>
        client.send(command, { abortSignal }),
      );
      if (scanned.kind !== 'done') throw new Error(`${tableName}: ${scanned.kind}`);
      return scanned.output.Items ?? [];
    },
    deleteTable: async (TableName) => {
      await requireStarted(dynamodb).client.send(new DeleteTableCommand({ TableName }));
    },
  };
}

export function newName(): string {
  return `app-${randomBytes(4).toString('hex')}`;
}

function requireStarted<Server>(server: Server | null): Server {
  if (server === null) throw new Error('the servers are started by beforeAll');
  return server;
}
