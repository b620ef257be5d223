import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import * as library from '@windlass/lease-table';
import { ownServer, startDynamodb } from '@windlass/testkit';
import { standInAws } from '@windlass/testkit/streams';
import { expect, it, onTestFinished } from 'vitest';
import { listFixtures, readJson } from '../fixtures.ts';
import { application, readApplication } from './tables.ts';

it.for(listFixtures('dynamodb.json'))(
  'opens the rows in DynamoDB of $commit',
  async ({ folder }) => {
    const { rows, seen } = readJson(folder, 'dynamodb.json');
    const server = await ownServer(startDynamodb, { inMemory: true });
    onTestFinished(server.drop);
    const endpoint = server.current().url;
    const dynamodb = library.connectDynamodb({ ...standInAws, endpoint });
    onTestFinished(dynamodb.close);
    const schemas = [
      library.leaseTableSchema(application),
      library.metadataTableSchema(application),
    ];
    for (const schema of schemas) {
      await library.ensureTable(dynamodb, schema);
      for (const Item of rows[schema.tableName])
        await dynamodb.client.send(new PutItemCommand({ TableName: schema.tableName, Item }));
    }
    expect(await readApplication(library, endpoint)).toMatchObject(seen);
  },
);
