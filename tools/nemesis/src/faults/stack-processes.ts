/**
 * The processes of one stack, and signals to them. A process is identified by the PID and start
 * time that the stack's supervisor has recorded. Other processes never get a signal.
 */
import {
  identify,
  isAlive,
  type ProcessIdentity,
  processTree,
  signalProcess,
} from '@windlass/testkit';
import {
  ComponentState,
  type ComponentStatus,
  runningState,
  type StackFolder,
} from '@windlass/tool-stack';
import { startThawGuard } from './thaw-guard.ts';

export type StackProcesses = {
  /** Names of the components that are processes of the stack, not the user's own servers. */
  readonly own: () => readonly string[];
  /** SIGKILL also goes to the children. Null if the component isn't running. */
  readonly signal: (component: string, signal: NodeJS.Signals) => Signalled | null;
  /** Pauses the process and its children, until `thaw` or the end of the guard's time. */
  readonly freeze: (component: string, longestMs: number) => Frozen | null;
  /** Resumes everything that is frozen. */
  readonly thawAll: () => void;
  /** Why some components aren't running. Null if all are. */
  readonly unready: () => string | null;
};

type Signalled = { readonly pid: number; readonly killIfAlive: () => boolean };
type Frozen = { readonly pid: number; readonly thaw: () => void };

const goodStates: ReadonlySet<string> = new Set([
  ComponentState.Running,
  ComponentState.Done,
  ComponentState.External,
  ComponentState.Foreground,
  ComponentState.Off,
]);

export function stackProcesses(folder: StackFolder): StackProcesses {
  const thaws = new Set<() => void>();
  const components = () => runningState(folder)?.components ?? [];
  const find = (name: string) => {
    const component = components().find((each) => each.name === name);
    return component === undefined ? null : liveProcess(component);
  };
  return {
    own: () => components().flatMap((each) => (liveProcess(each) === null ? [] : [each.name])),
    signal: (name, signal) => {
      const root = find(name);
      if (root === null) return null;
      signalWithChildren(root, signal);
      return { pid: root.pid, killIfAlive: () => signalWithChildren(root, 'SIGKILL') };
    },
    freeze: (name, longestMs) => {
      const root = find(name);
      if (root === null) return null;
      // The parent comes first, so that it can't start more children.
      signalProcess(root, 'SIGSTOP');
      const frozen = [root, ...descendants(root.pid)];
      const guard = startThawGuard(
        frozen.map((each) => each.pid),
        longestMs,
      );
      for (const each of frozen) signalProcess(each, 'SIGSTOP');
      const thaw = () => {
        if (!thaws.delete(thaw)) return;
        for (const each of frozen.toReversed()) signalProcess(each, 'SIGCONT');
        guard.dismiss();
      };
      thaws.add(thaw);
      return { pid: root.pid, thaw };
    },
    thawAll: () => {
      for (const thaw of thaws) thaw();
    },
    unready: () => unready(components()),
  };
}

function unready(components: readonly ComponentStatus[]): string | null {
  if (components.length === 0) return 'its supervisor is not running';
  const bad = components.filter(({ state }) => !goodStates.has(state));
  if (bad.length === 0) return null;
  return bad.map(({ name, state, reason }) => `${name} ${state} (${reason ?? 'no reason'})`).join();
}

function liveProcess({ process: known }: ComponentStatus): ProcessIdentity | null {
  return known !== null && isAlive(known) ? known : null;
}

function signalWithChildren(root: ProcessIdentity, signal: NodeJS.Signals): boolean {
  if (signal !== 'SIGKILL') return signalProcess(root, signal);
  if (!signalProcess(root, 'SIGSTOP')) return false;
  const children = descendants(root.pid);
  signalProcess(root, 'SIGKILL');
  for (const child of children) signalProcess(child, 'SIGKILL');
  return true;
}

/** Parents come before their children. */
function descendants(pid: number): readonly ProcessIdentity[] {
  return processTree(pid)
    .toReversed()
    .slice(1)
    .flatMap((child) => identify(child) ?? []);
}
