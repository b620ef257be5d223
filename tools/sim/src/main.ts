/** `npm run sim`: runs scenarios with many seeds, and reports the seeds that fail. */
import { parseOptions, usage } from './options.ts';
import { runScenario } from './run-scenario.ts';

const parsed = parseOptions(process.argv.slice(2));
if (!parsed.ok) {
  console.error(`${parsed.error}\n\n${usage}`);
  process.exit(2);
}
const { value: options } = parsed;
let failed = 0;
for (const scenario of options.scenarios) failed += await runScenario(scenario, options);
const hasBug = Object.keys(options.bugs).length > 0;
// A deliberate bug must be found.
process.exitCode = failed > 0 === hasBug ? 0 : 1;
