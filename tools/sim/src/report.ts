/** Formats the results for the terminal. */
import { execFileSync } from 'node:child_process';
import type { Failure } from './run-seed.ts';
import type { Bugs, Stats } from './scenario.ts';

export function describeFailure(failure: Failure, bugs: Bugs): string {
  const { atTick, events, invariant, isSteady, message, scenario, seed, stack, ticks } = failure;
  const bug = Object.keys(bugs).map((name) => ` --bug=${name}`);
  const steady = isSteady ? ' --steady' : '';
  return [
    `FAILED ${scenario}, seed ${seed}, commit ${getCommit()}, tick ${atTick.toFixed(2)}`,
    `broken: ${invariant}`,
    message,
    'last events (tick, event):',
    ...events,
    stack,
    `reproduce with: npm run sim -- --scenario=${scenario} --seed=${seed} --ticks=${ticks}${steady}${bug.join('')}`,
  ].join('\n');
}

export function addStats(sum: Map<string, number>, stats: Stats): void {
  for (const [name, value] of Object.entries(stats)) sum.set(name, (sum.get(name) ?? 0) + value);
}

export function formatStats(sum: ReadonlyMap<string, number>): string {
  return [...sum].map(([name, value]) => `${value} ${name}`).join(', ');
}

function getCommit(): string {
  try {
    const args = ['describe', '--always', '--dirty'];
    return execFileSync('git', args, { encoding: 'utf8', stdio: 'pipe' }).trim();
  } catch (error) {
    return `unknown (${error instanceof Error ? error.message.split('\n')[0] : 'no git'})`;
  }
}
