/** For tests of programs that share a lease table with the Kinesis Client Library. */
export { readGoldenRows } from './golden.ts';
export { type KclWriter, kclWriter } from './kcl-writer.ts';
