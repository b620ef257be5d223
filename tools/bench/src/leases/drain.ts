/**
 * Three ways to read a backlog that exists from the start: one worker into JetStream, the plain
 * loop into JetStream, and a program that uses the library and only counts.
 */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { openRecordLog, type RecordLog } from '@windlass/testkit/streams';
import { connect } from 'nats';
import type { PrintedDrain } from '../load/printed-drain.ts';
import { repository } from '../parts/image.ts';
import { cpuSeconds, processMemory } from '../parts/process-usage.ts';
import { type BenchResult, printTable } from '../parts/report.ts';
import { alternate, compare } from '../parts/rounds.ts';
import { type Backlog, startBacklog } from './backlog.ts';
import { type BenchFleet, startFleet } from './fleet.ts';
import type { LeaseOptions } from './lease-options.ts';
import type { LeaseStack } from './stack.ts';
import { payloadBytes } from './steady.ts';

const run = promisify(execFile);
const programDeadlineMs = 300_000;

export async function measureDrain(
  stack: LeaseStack,
  shards: number,
  { drainRecords }: LeaseOptions,
): Promise<BenchResult> {
  using backlog = await startBacklog(shards, drainRecords, payloadBytes);
  const toTurn = (row: DrainRow) => ({ operations: backlog.records, value: row['records/s'], row });
  const { ours, peer } = await alternate(
    {
      ours: async () => {
        await using fleet = await startFleet(stack, shards, backlog);
        return toTurn(await drainWithWorker(fleet, backlog.records));
      },
      peer: async (round) => toTurn(await drainWithLoop(stack, backlog, round)),
    },
    { warmUps: 0, rounds: 6 },
  );
  const rows = [...ours, ...peer].map(({ row }) => row);
  printTable('Leases: draining a backlog', [...rows, await drainWithLibrary(stack, backlog)]);
  return compare('leases', ours, peer);
}

type DrainRow = {
  readonly what: string;
  readonly 'records/s': number;
  /** Without the start of the process. */
  readonly 'CPU µs/record': number;
  readonly 'highest MiB': number;
};

async function drainWithWorker(fleet: BenchFleet, records: number): Promise<DrainRow> {
  const worker = await fleet.start('worker-0');
  await fleet.untilCount(1);
  const startSeconds = cpuSeconds([worker.pid]);
  await fleet.untilCount(records);
  const used = {
    cpuSeconds: cpuSeconds([worker.pid]) - startSeconds,
    ...processMemory(worker.pid),
  };
  const count = await fleet.log.count();
  if (count !== records) throw new Error(`${count} of ${records} records are stored`);
  const row = toRow('one worker into JetStream', records, await readElapsedMs(fleet.log), used);
  await worker.stop();
  return row;
}

async function drainWithLoop(stack: LeaseStack, backlog: Backlog, round: number) {
  const name = `loop-${round}`;
  const { records } = backlog;
  await makeLoopStream(stack.nats.url, name);
  const log = await openRecordLog(stack.nats.url, name);
  const args = [`--nats=${stack.nats.url}`, `--subject=${name}`];
  try {
    const printed = await runProgram(stack, 'plain-loop.ts', backlog, args);
    const count = await log.count();
    if (count !== records) throw new Error(`the loop has stored ${count} of ${records} records`);
    return toRow('plain loop into JetStream', records, await readElapsedMs(log), printed);
  } finally {
    await log.close();
  }
}

async function drainWithLibrary(stack: LeaseStack, backlog: Backlog): Promise<DrainRow> {
  const { records } = backlog;
  const printed = await runProgram(stack, 'count-records.ts', backlog, ['--application=counter']);
  if (printed.records !== records) throw new Error(`${printed.records} of ${records} counted`);
  return toRow('the library into a counter', records, printed.elapsedMs, printed);
}

/** With the settings of the consumer's stream (apps/lease-consumer/src/output/record-stream.ts). */
async function makeLoopStream(url: string, name: string): Promise<void> {
  const connection = await connect({ servers: url });
  const manager = await connection.jetstreamManager();
  const subjects = [`${name}.*`];
  const stream = { name, subjects, duplicate_window: 1e9, allow_atomic: true };
  await manager.streams.add(stream);
  await connection.close();
}

/** By the server's clock, so the start of the process doesn't count. */
async function readElapsedMs(log: RecordLog): Promise<number> {
  const { firstMs, lastMs } = await log.span();
  return lastMs - firstMs;
}

type Usage = { readonly cpuSeconds: number; readonly highestMebibytes: number };

function toRow(what: string, records: number, elapsedMs: number, used: Usage): DrainRow {
  return {
    what,
    'records/s': records / (elapsedMs / 1_000),
    'CPU µs/record': (used.cpuSeconds * 1e6) / records,
    'highest MiB': used.highestMebibytes,
  };
}

async function runProgram(
  stack: LeaseStack,
  program: 'count-records.ts' | 'plain-loop.ts',
  { records, streamName, url }: Backlog,
  args: readonly string[],
): Promise<PrintedDrain> {
  const file = join('tools', 'bench', 'src', 'load', program);
  const all = [file, `--stream=${streamName}`, `--records=${records}`, ...args];
  const options = {
    cwd: repository,
    env: { ...stack.environment, AWS_ENDPOINT_URL_KINESIS: url },
    timeout: programDeadlineMs,
  };
  const { stdout } = await run(process.execPath, all, options);
  return JSON.parse(stdout);
}
