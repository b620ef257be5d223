/** For the commands that need more than locks or streams. */
import type { StackFolder } from '../state/folder.ts';
import { runningState } from '../state/stack.ts';
import { describePartialStack } from '../systems.ts';
import { CommandFailure } from './failure.ts';

/** @throws CommandFailure if the stack is running, but was started with ONLY */
export function rejectPartialStack(folder: StackFolder, missing: string): void {
  const only = runningState(folder)?.plan.only ?? null;
  if (only === null) return;
  throw new CommandFailure(
    `${missing} is not running. ${describePartialStack(folder.stack, only)}`,
  );
}
