/**
 * Seeds that have failed before. Each line of `seeds/<scenario>.txt` is `seed ticks`, then `steady`
 * if the run was steady, then `#` and the reason. They run before all others, so that fixed bugs
 * don't return.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Failure } from './run-seed.ts';

export type RegressionSeed = {
  readonly seed: number;
  readonly ticks: number;
  readonly isSteady: boolean;
};

export function readRegressionSeeds(scenario: string): readonly RegressionSeed[] {
  const path = getSeedsPath(scenario);
  return existsSync(path) ? parseRegressionSeeds(readFileSync(path, 'utf8')) : [];
}

/** @throws Error for a line that isn't a seed and its ticks */
export function parseRegressionSeeds(text: string): readonly RegressionSeed[] {
  return text.split('\n').flatMap((line) => {
    const content = line.replace(/#.*/, '').trim();
    if (content === '') return [];
    const match = /^(\d+)\s+(\d+)(\s+steady)?$/.exec(content);
    if (match === null) throw new Error(`not a seed and its ticks: ${line}`);
    return [{ seed: Number(match[1]), ticks: Number(match[2]), isSteady: match[3] !== undefined }];
  });
}

export function keepSeed({ scenario, seed, ticks, isSteady, invariant }: Failure): void {
  const known = readRegressionSeeds(scenario);
  const isKnown = (each: RegressionSeed) =>
    each.seed === seed && each.ticks === ticks && each.isSteady === isSteady;
  if (known.some(isKnown)) return;
  const steady = isSteady ? ' steady' : '';
  appendFileSync(getSeedsPath(scenario), `${seed} ${ticks}${steady} # ${invariant}\n`);
}

function getSeedsPath(scenario: string): string {
  return fileURLToPath(new URL(`../seeds/${scenario}.txt`, import.meta.url));
}
