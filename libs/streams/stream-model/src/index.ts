export * from './leases/index.ts';
export * from './records/index.ts';
export * from './rewind/index.ts';
export * from './rows/index.ts';
export * from './shards/index.ts';
