/** Searches for the most expensive spec: tries the parts alone, and then combines the most expensive ones. */
import type { Random } from '@windlass/base';
import type { Part } from './generate.ts';

type Candidate = { readonly parts: readonly Part[]; readonly cost: number };

/** Candidates that are combined further. */
const leadersMax = 30;
/** The parts share the limits, so each one of many would be small. */
const partsMax = 4;

/**
 * @param attempts three quarters of them try single parts, until none is left
 * @returns the most expensive candidates first
 */
export async function searchSpecs(
  allParts: readonly Part[],
  measure: (parts: readonly Part[]) => Promise<number>,
  attempts: number,
  random: Random,
): Promise<readonly Candidate[]> {
  const untried = new Set(allParts);
  let leaders: readonly Candidate[] = [];
  const chooseSingle = () => {
    const part = random.pick([...untried]);
    untried.delete(part);
    return [part];
  };
  const combine = () => {
    const added = random.pick([random.pick(leaders).parts, [random.pick(allParts)]]);
    return [...new Set([...random.pick(leaders).parts, ...added])].slice(-partsMax);
  };
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const isExploring = attempt < attempts * 0.75 && untried.size > 0;
    const parts = isExploring ? chooseSingle() : combine();
    if (leaders.some((each) => each.parts.join() === parts.join())) continue;
    const first = await measure(parts);
    if (first <= (leaders[leadersMax - 1]?.cost ?? -1)) continue;
    // The first time may include compiling or a garbage collection.
    const cost = Math.min(first, await measure(parts));
    leaders = [...leaders, { parts, cost }]
      .toSorted((left, right) => right.cost - left.cost)
      .slice(0, leadersMax);
  }
  return leaders;
}
