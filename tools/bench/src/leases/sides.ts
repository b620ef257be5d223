/** The workers that `leases` compares. `app` forwards records to JetStream. The others count them. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ServerProcess } from '@windlass/testkit';
import { type LeaseConsumer, standInEnv, startLeaseConsumer } from '@windlass/testkit/streams';
import { startBenchKcl, type WorkerOptions } from '@windlass/tool-streams';
import { buildSync } from 'esbuild';
import { imageProgram, imageRuntime } from '../parts/image.ts';

export const workerNames = ['worker-0', 'worker-1', 'worker-2'] as const;
export const subjectPrefix = 'windlass';
const outputBytesMax = 2 ** 30;

export type Side = 'app' | 'library' | 'kcl' | 'kcl-tuned';

export function startWorker(
  side: Side,
  name: string,
  options: WorkerOptions,
  jvmOptions: readonly string[],
): Promise<ServerProcess> {
  if (side === 'app') return startApp(name, options);
  if (side === 'library') return startNode(name, options, [bundleCounter(options.folder)], {});
  return startBenchKcl(name, { isTuned: side === 'kcl-tuned', jvmOptions }, options);
}

/** As in the image and the chart. */
export async function startApp(name: string, options: WorkerOptions): Promise<LeaseConsumer> {
  const program = await imageProgram('lease-consumer');
  const args = [...imageRuntime.nodeOptions, '--max-semi-space-size=4', program];
  return startNode(name, options, args, {
    ...imageRuntime.environment,
    NATS_SUBJECT_PREFIX: subjectPrefix,
    // A single worker may have more than 80 shards.
    LEASE_POLICY: 'coverage',
    OUTPUT_BYTES_MAX: String(outputBytesMax),
  });
}

function startNode(
  worker: string,
  { application, endpoints, folder, stream }: WorkerOptions,
  args: readonly string[],
  settings: Readonly<Record<string, string>>,
): Promise<LeaseConsumer> {
  const env = {
    ...standInEnv(endpoints),
    APPLICATION_NAME: application,
    STREAM_NAME: stream,
    WORKER_COUNT: String(workerNames.length),
    ...settings,
  };
  return startLeaseConsumer({ worker, folder, env, args });
}

/** Users get the library as JavaScript, so the memory for stripping types must not count. */
function bundleCounter(folder: string): string {
  const outfile = join(folder, 'count-records.mjs');
  if (existsSync(outfile)) return outfile;
  buildSync({
    entryPoints: [join(import.meta.dirname, '../load/count-records.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: {
      js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
    },
  });
  return outfile;
}
