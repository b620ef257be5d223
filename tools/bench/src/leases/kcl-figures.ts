/**
 * Results of the Kinesis Client Library, to print next to ours. They aren't measured in this run,
 * but in November 2026, when the consumer was designed. That was on 2 cores, with KCL 3.5.1, its
 * defaults and the same stand-ins.
 */
import type { Row } from '../parts/report.ts';

export const kclFigures: readonly Row[] = [
  { what: 'a new application, all leases owned / all delivering', KCL: '54 s / 105 s' },
  { what: '1 → 3 workers, balanced', KCL: '285 s (160 shards: not within 300 s)' },
  { what: 'delivery gap of a moved shard', KCL: '10 to 15 s' },
  { what: 'SIGKILL of a worker, its leases owned', KCL: '52 s' },
  { what: 'SIGKILL of the leader, its leases owned', KCL: '176 s' },
  { what: 'SIGTERM of a worker, owned / delivering', KCL: '54 s / 63 s' },
  { what: 'DynamoDB writes per lease and minute, idle / at 2,000/s', KCL: '18 / 58' },
  { what: 'memory of a worker, idle / at 2,000/s', KCL: '213 / 363 MiB' },
  { what: 'CPU of a worker at 2,000/s', KCL: '9.3 % of a core' },
  { what: 'drain of 1,000,000 records of 200 bytes into a counter', KCL: '191,000/s, 2.3 GiB' },
];
