/** The named schemas that the endpoints of databases refer to. */
import { clusterSchemas } from '../../common/cluster/schemas.ts';
import { adoptDatabaseSchema } from './adoption.ts';
import { clusterDataSchemas } from './cluster.ts';
import {
  changeDatabaseSchema,
  createDatabaseSchema,
  databaseDetailsSchema,
  databaseListSchema,
  databaseSchema,
} from './database.ts';
import {
  acceptedDatabaseSchema,
  operationListSchema,
  operationSchema,
  startOperationSchema,
} from './operation.ts';
import { acceptedPutSchema, databaseDryRunSchema, putDatabaseSchema } from './put.ts';

export const schemasOfDatabases = [
  createDatabaseSchema,
  startOperationSchema,
  changeDatabaseSchema,
  databaseSchema,
  databaseDetailsSchema,
  databaseListSchema,
  operationSchema,
  operationListSchema,
  acceptedDatabaseSchema,
  putDatabaseSchema,
  acceptedPutSchema,
  databaseDryRunSchema,
  adoptDatabaseSchema,
  ...clusterDataSchemas,
  ...clusterSchemas,
];
