/** The documents of a file, as one release. Pure. Start with sort-documents.ts. */
export * from './file-progress.ts';
export * from './plan-waits.ts';
export {
  type FileDocument,
  listDatabases,
  listSpecClaims,
  sortDocuments,
  toLongName,
} from './sort-documents.ts';
export * from './types.ts';
