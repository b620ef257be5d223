/** Runs the producer of tools/streams as a separate process, to measure its CPU time separately. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { repository } from '../parts/image.ts';

const mainFile = join('tools', 'streams', 'producer', 'main.ts');
/**
 * Records per Kinesis record, aggregated as by the Kinesis Producer Library (KPL). kinesis-local
 * gets slower with each record that it has, and can't take 2,000 per second for long.
 */
const aggregateCount = 10;

export type ProducerOptions = {
  readonly streamName: string;
  readonly ratePerSecond: number;
  readonly payloadBytes: number;
};

export type Producer = {
  readonly pid: number;
  /** Stops when the records in flight are stored. @returns the number of stored records */
  readonly stop: () => Promise<number>;
};

export function startProducer(
  environment: Readonly<Record<string, string>>,
  { payloadBytes, ratePerSecond, streamName }: ProducerOptions,
): Producer {
  const child = spawn(
    process.execPath,
    [
      mainFile,
      `--stream=${streamName}`,
      `--rate=${ratePerSecond}`,
      `--aggregate=${aggregateCount}`,
      `--bytes=${payloadBytes}`,
    ],
    { cwd: repository, env: environment, stdio: ['ignore', 'pipe', 'pipe'] },
  );
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
  }
  const exited = new Promise<number | null>((resolve) => child.once('exit', resolve));
  const waitForResult = async () => {
    const code = await exited;
    const stored = /^stored (\d+) records/m.exec(output)?.[1];
    if (code !== 0 || stored === undefined) throw new Error(`the producer failed: ${output}`);
    return Number(stored);
  };
  return {
    pid: child.pid ?? 0,
    stop: () => {
      child.kill('SIGTERM');
      return waitForResult();
    },
  };
}
