/** The keys and indexes of the tables that this library creates. */
import { leaseKeyName } from '../lease/codec.ts';
import { workerIdName } from '../metadata/rows.ts';
import type { TableSchema } from './ensure-table.ts';

/** Named after the application, as in KCL. Has the index that KCL 3.x needs to find its leases. */
export function leaseTableSchema(application: string): TableSchema {
  return {
    tableName: application,
    keyName: leaseKeyName,
    index: {
      indexName: 'LeaseOwnerToLeaseKeyIndex',
      hashKeyName: 'leaseOwner',
      rangeKeyName: leaseKeyName,
    },
  };
}

export function metadataTableName(application: string): string {
  return `${application}-metadata`;
}

export function metadataTableSchema(application: string): TableSchema {
  return { tableName: metadataTableName(application), keyName: workerIdName, index: null };
}
