/**
 * Chooses the ports of the stack. A port that the user set is never replaced: if it is in use, that
 * is an error. Any other port is replaced if it is in use.
 */
import { fail, ok, type Result } from '@windlass/base';

export type PortRequest = {
  /** Name of the listener, such as `api`. Unique among the requests. */
  readonly name: string;
  readonly preferred: number;
  /** The user set this port: use it or fail. */
  readonly explicit: boolean;
  /** Other processes know the listener by this port, so it can't change any more. */
  readonly isFixed?: boolean;
  /** The variable that sets the port, for error messages. */
  readonly variable: string;
};

export type ChosenPort = {
  readonly port: number;
  /** The preferred port, if something else uses it. Otherwise null. */
  readonly insteadOf: number | null;
};

export type PortProblem = {
  readonly name: string;
  readonly port: number;
  readonly variable: string;
  /**
   * `taken`: another program uses the port. `fixed`: the same, but the port can't change.
   * `repeated`: two listeners were given the same port.
   */
  readonly reason: 'taken' | 'fixed' | 'repeated';
};

/** If 8000 is in use, 8010, 8020, … 8100 are tried. After that, random ones are. */
const portStep = 10;
const stepsMax = 10;

export type Machine = {
  /** Whether something could listen on the port now. */
  readonly isFree: (port: number) => Promise<boolean>;
  /** Reserves the port. False if it belongs to others, even if nothing listens there now. */
  readonly claim: (port: number) => Promise<boolean>;
  readonly pickPort: () => number;
};

/**
 * Chooses a port for each request, in this order: the port that the user set, the port of the last
 * start, the preferred port, a nearby port, a random port. Returns all problems together. Only the
 * user can choose a port that belongs to others.
 *
 * @param remembered ports of the stack's last start, by name; 0 for none
 */
export async function choosePorts(
  requests: readonly PortRequest[],
  remembered: Readonly<Record<string, number>>,
  { isFree, claim, pickPort }: Machine,
): Promise<Result<Record<string, ChosenPort>, PortProblem[]>> {
  const chosen: Record<string, ChosenPort> = {};
  const taken = new Set<number>();
  const problems: PortProblem[] = [];
  const usable = async (port: number) =>
    !taken.has(port) && (await claim(port)) && (await isFree(port));

  // Ports that the user set come first, so that no other listener gets them.
  for (const request of requests.filter((each) => each.explicit)) {
    const { name, preferred: port, variable } = request;
    if (taken.has(port)) problems.push({ name, port, variable, reason: 'repeated' });
    else if (!(await isFree(port))) {
      problems.push({ name, port, variable, reason: request.isFixed === true ? 'fixed' : 'taken' });
    }
    await claim(port);
    taken.add(port);
    chosen[name] = { port, insteadOf: null };
  }
  if (problems.length > 0) return fail(problems);

  for (const request of requests.filter((each) => !each.explicit)) {
    const last = remembered[request.name];
    const choice =
      last !== undefined && last > 0 && (await usable(last))
        ? { port: last, insteadOf: null }
        : await nearest(request.preferred, usable, pickPort);
    taken.add(choice.port);
    chosen[request.name] = choice;
  }
  return ok(chosen);
}

async function nearest(
  preferred: number,
  usable: (port: number) => Promise<boolean>,
  pickPort: () => number,
): Promise<ChosenPort> {
  if (await usable(preferred)) return { port: preferred, insteadOf: null };
  for (let step = 1; step <= stepsMax; step += 1) {
    const port = preferred + step * portStep;
    if (port <= 65_535 && (await usable(port))) return { port, insteadOf: preferred };
  }
  for (let attempt = 0; attempt < stepsMax; attempt += 1) {
    const port = pickPort();
    if (await usable(port)) return { port, insteadOf: preferred };
  }
  throw new Error(`no free port was found instead of ${preferred}`);
}
