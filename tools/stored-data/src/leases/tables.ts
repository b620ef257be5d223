/** Reads the tables of an application with the library of any version. */
import { standInAws } from '@windlass/testkit/streams';
import { type Json, toJson } from '../fixtures.ts';

export const application = 'billing';
export const tableNames = [application, `${application}-metadata`] as const;

/** @param library the exports of `@windlass/lease-table` */
export async function readApplication(library: Json, endpoint: string): Promise<Json> {
  const dynamodb = library.connectDynamodb({ ...standInAws, endpoint });
  const leases = await library.openLeaseTable(dynamodb, { tableName: tableNames[0] }).scan();
  const metadata = await library.openMetadataTable(dynamodb, tableNames[1]).scan();
  dynamodb.close();
  return toJson({ leases, metadata });
}
