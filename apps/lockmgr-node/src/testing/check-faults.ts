/**
 * Runs the fault tests by hand, with any number of seeds:
 * `node apps/lockmgr-node/src/testing/check-faults.ts <processes|network|all|regions> <seconds> <seed>...`
 */
import { faultTargets, runFaultyCluster } from './faulty-cluster.ts';
import { runFaultyRegions } from './faulty-regions.ts';

const [part = 'processes', seconds = '20', ...seeds] = process.argv.slice(2);
const target = faultTargets.find((each) => each === part);
if (target === undefined && part !== 'regions')
  throw new Error(`${faultTargets.join(', ')} or regions`);
for (const seed of seeds.map(Number)) {
  const options = { seed, durationMs: Number(seconds) * 1_000 };
  const run = await (target === undefined
    ? runFaultyRegions(options)
    : runFaultyCluster({ ...options, target }));
  process.stdout.write(`${JSON.stringify({ hurt: part, seed, ...run })}\n`);
  if (run.problem !== null) process.exitCode = 1;
}
