/** A thread that runs seeds for seed-runner.ts, one at a time. */
import { parentPort } from 'node:worker_threads';
import { required } from '@windlass/base';
import { runSeed } from './run-seed.ts';
import { scenarios } from './scenarios.ts';
import type { SeedRun } from './seed-runner.ts';

const port = required(parentPort, 'this is a thread');
port.on('message', (run: SeedRun) => void response(run));

async function response({ options, scenario, seed }: SeedRun): Promise<void> {
  port.postMessage(await runSeed(required(scenarios.get(scenario), scenario), seed, options));
}
