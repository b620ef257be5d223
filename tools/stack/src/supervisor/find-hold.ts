/**
 * Decides which apps the supervisor must not run at the moment.
 *
 * Without SPLIT, the API, worker, watcher and reconciler share a process, `app`. While one of them
 * runs in a terminal, the other three are processes of their own, so that each of them runs once.
 */
import { streamsName } from '../components/streams.ts';
import { makeCommand } from '../print.ts';
import type { StackFolder } from '../state/folder.ts';
import { isInfrastructureOnly, readHold } from '../state/holds.ts';
import { getComponentApp, partNames, type StackPlan } from '../state/plan.ts';
import { ComponentState, type ComponentStatus } from '../state/state-file.ts';
import type { Hold } from './options.ts';

/**
 * @param plan the plan of this stack
 * @param folder the folder of this stack
 * @param statuses the statuses of all components
 */
export function findHold(
  name: string,
  plan: Pick<StackPlan, 'split'>,
  { holds, stack }: Pick<StackFolder, 'holds' | 'stack'>,
  statuses: readonly Pick<ComponentStatus, 'name' | 'process'>[],
): Hold | null {
  if (getComponentApp(name) === null && name !== streamsName) return null;
  if (isPodOrPart(name)) {
    const isUsed = usedApps(plan, holds);
    if (!isUsed(name)) return { state: ComponentState.Off, reason: 'not in use' };
    // The API has the same port in both forms.
    const old = statuses.find((each) => each.process !== null && !isUsed(each.name));
    if (old !== undefined) {
      return { state: ComponentState.Off, reason: `${old.name} is stopping` };
    }
  }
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

/** Returns a predicate for components in use: either the single pod, or its parts. */
export function usedApps(
  { split }: Pick<StackPlan, 'split'>,
  holds: string,
): (name: string) => boolean {
  const areSeparate = split || partNames.some((part) => readHold(holds, part) !== null);
  return (name) => !isPodOrPart(name) || areSeparate !== (getComponentApp(name) === 'app');
}

/** Also matches copies, such as app-2 and worker-2. */
function isPodOrPart(name: string): boolean {
  const app = getComponentApp(name);
  return app !== null && app !== 'lockmgr';
}
