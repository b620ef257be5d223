/** Estimates the progress of a build and its remaining time. Pure, except for its clock. */

export type Estimate = {
  /** The compiler starts a package. Unknown packages change nothing. */
  readonly begins: (goPackage: string) => void;
  /** Such as `31 %, about 7 min left`, and at the end `100 %, linking`. */
  readonly describe: () => string;
};

/** No estimate before this share: the first packages are small, and the machine is busy. */
const shareMin = 0.03;

/** @param costs the packages to compile, each with its share of the work in any unit */
export function createEstimate(
  costs: ReadonlyMap<string, number>,
  nowMs: () => number = () => performance.now(),
): Estimate {
  const startedMs = nowMs();
  const total = [...costs.values()].reduce((sum, cost) => sum + cost, 0);
  const begun = new Set<string>();
  let done = 0;
  return {
    begins: (goPackage) => {
      if (!begun.has(goPackage)) done += costs.get(goPackage) ?? 0;
      begun.add(goPackage);
    },
    describe: () => {
      if (done === total) return '100 %, linking';
      const share = done / total;
      const percent = `${Math.floor(share * 100)} %`;
      if (share < shareMin) return percent;
      const leftMs = ((nowMs() - startedMs) * (1 - share)) / share;
      return `${percent}, about ${describeDuration(leftMs)} left`;
    },
  };
}

function describeDuration(ms: number): string {
  const seconds = Math.ceil(ms / 10_000) * 10;
  return seconds <= 90 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}
