/** For benchmarks and the upgrade test: the producer's records, and the real KCL. */

export { buildJava } from './kcl/build.ts';
export { startBenchKcl, startMoto, type WorkerOptions } from './kcl/processes.ts';
export { produce } from './producer/produce.ts';
export { producedRecords, recordNames } from './producer/produced-records.ts';
