/** Decides which apps the supervisor must not run at the moment. */
import { streamsName } from '../components/streams.ts';
import { makeCommand } from '../print.ts';
import type { StackFolder } from '../state/folder.ts';
import { isInfrastructureOnly, readHold } from '../state/holds.ts';
import { getComponentApp } from '../state/plan.ts';
import { ComponentState } from '../state/state-file.ts';
import type { Hold } from './options.ts';

export function findHold(name: string, { holds, stack }: StackFolder): Hold | null {
  if (getComponentApp(name) === null && name !== streamsName) return null;
  const holder = readHold(holds, name);
  if (holder !== null) {
    return {
      state: ComponentState.Foreground,
      reason: `running in a terminal (pid ${holder.pid})`,
    };
  }
  return isInfrastructureOnly(holds)
    ? { state: ComponentState.Off, reason: `start it with ${makeCommand(stack, 'run')}` }
    : null;
}
