/** One run of a scenario, with at most one fault. Start reading at explore.ts. */
import { isDeepStrictEqual } from 'node:util';
import { required } from '@windlass/base';
import type { Scenario, World } from './scenario.ts';
import type { Intercept, Write } from './writes.ts';

export const Fault = {
  DieBefore: 'die-before',
  DieAfter: 'die-after',
  LoseResponse: 'lose-response',
  Pause: 'pause',
  PauseLonger: 'pause-longer',
} as const;

export type Disturbance = {
  /** The position of the write in the undisturbed run, from 1. */
  readonly point: number;
  readonly write: Write;
  /** A `Fault`, or the name of an intervention. */
  readonly fault: string;
};

export type Run = {
  readonly world: World;
  readonly writes: Write[];
  /** The writes and the fault, for a reader. */
  readonly trace: string[];
  readonly violations: string[];
  /** A cancellation or deletion was accepted. */
  hasIntervened: boolean;
  state: unknown;
};

/** Far more than any scenario needs. It ends a run in which the worker never finishes. */
const roundsMax = 60;

/** @param plan `follow-up`: an undisturbed run that continues with the following change */
export async function runScenario(
  scenario: Scenario,
  plan: Disturbance | 'follow-up' | null,
): Promise<Run> {
  const world = await scenario.setUp();
  const run: Run = {
    world,
    writes: [],
    trace: [],
    violations: [],
    hasIntervened: false,
    state: null,
  };
  await settle(run, plan === 'follow-up' ? null : plan);
  if (plan === 'follow-up') await followUp(run);
  run.violations.push(...(await world.listViolations()));
  return run;
}

/** Continues until all changes have finished, and a further round changes nothing. */
async function settle(run: Run, disturbance: Disturbance | null): Promise<void> {
  const { world } = run;
  let previous: unknown = null;
  for (let round = 0; round < roundsMax; round += 1) {
    await runWorker(run, disturbance);
    await world.tick();
    run.state = (await world.isBusy()) ? null : await world.readState();
    if (run.state !== null && isDeepStrictEqual(run.state, previous)) return;
    previous = run.state;
  }
  run.violations.push(`The run has not settled after ${roundsMax} rounds.`);
}

async function followUp(run: Run): Promise<void> {
  run.trace.push('  -- the user requests the following change');
  await required(run.world.followUp, 'a following change')();
  await settle(run, null);
}

type Worker = {
  isDead: boolean;
  /** It has met a fault after which it may throw. Its message would then be delivered again. */
  mayThrow: boolean;
  /** Holds up the writes that it sends concurrently with the disturbed one. */
  resumed: Promise<void>;
};

async function runWorker(run: Run, disturbance: Disturbance | null): Promise<void> {
  const worker: Worker = { isDead: false, mayThrow: false, resumed: Promise.resolve() };
  const intercept: Intercept = async (write, send) => {
    if (worker.isDead) throw new Error('The worker has died.');
    const point = run.writes.push(write);
    const fault = point === disturbance?.point ? disturbance.fault : null;
    if (fault !== null) {
      if (write.label !== disturbance?.write.label)
        run.violations.push(`The scenario isn't deterministic: write ${point} has changed.`);
      run.trace.push(`  -- ${fault} at ${write.label}`);
      worker.resumed = injectBeforeWrite(run, worker, fault);
    }
    await worker.resumed;
    const sent = sendAndTrace(run, `${point} ${write.label}`, send);
    if (fault !== Fault.DieAfter && fault !== Fault.LoseResponse) return sent;
    await Promise.allSettled([sent]);
    worker.isDead = fault === Fault.DieAfter;
    throw worker.isDead ? new Error('The worker has died.') : write.createLostResponse();
  };
  try {
    await run.world.work(intercept);
  } catch (error) {
    run.trace.push(`  -- the worker throws ${String(error)}`);
    if (!worker.mayThrow) run.violations.push(`The worker has thrown ${String(error)}`);
  }
}

async function injectBeforeWrite(run: Run, worker: Worker, fault: string): Promise<void> {
  const intervene = run.world.interventions[fault];
  if (intervene !== undefined) {
    run.hasIntervened = await intervene();
    if (!run.hasIntervened) run.trace.push('  -- the request is rejected');
    return;
  }
  worker.mayThrow = true;
  if (fault === Fault.DieBefore) {
    worker.isDead = true;
    throw new Error('The worker has died.');
  }
  if (fault === Fault.Pause || fault === Fault.PauseLonger) {
    await settle(run, null);
    if (fault === Fault.PauseLonger) await followUp(run);
    run.trace.push('  -- the paused worker continues');
  }
}

async function sendAndTrace<Response>(
  { trace }: Run,
  label: string,
  send: () => Promise<Response>,
): Promise<Response> {
  try {
    const response = await send();
    trace.push(`  ${label}`);
    return response;
  } catch (error) {
    trace.push(`  ${label}: ${String(error)}`);
    throw error;
  }
}
