/** Checks the method on this machine. The ratios should be 1 and 0.8. */
import { usualLoad } from '../parts/lock-loads.ts';
import { library, lockPlan, openLockSide, turnMs } from '../parts/lock-side.ts';
import { printResult } from '../parts/report.ts';
import { alternate, compare } from '../parts/rounds.ts';
import { startLocks } from '../parts/windlass-locks.ts';

export async function benchNoise(): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const start = async () =>
    stack.use(openLockSide(stack.use(await startLocks()), library, usualLoad));
  const [first, second, third] = [await start(), await start(), await start()];
  const pauseOnce = () => {
    setTimeout(third.signal, turnMs * 0.4, 'SIGSTOP');
    setTimeout(third.signal, turnMs * 0.6, 'SIGCONT');
    return third.turn();
  };
  const sides = { same: first.turn, peer: second.turn, slowed: pauseOnce };
  const { same, peer, slowed } = await alternate(sides, lockPlan);
  printResult(compare('noise.same', same, peer));
  printResult(compare('noise.slowed', slowed, peer));
}
