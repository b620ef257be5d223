/** The output of `make status`, from the state file and the live processes. Pure. */

import { formatDuration, formatTable } from '@windlass/base';
import type { ProcessIdentity } from '@windlass/testkit';
import { ComponentState, type ComponentStatus, type StackState } from './state-file.ts';

/** States in which a component works, or has finished its work. */
const goodStates: ReadonlySet<ComponentState> = new Set([
  ComponentState.Running,
  ComponentState.Done,
  ComponentState.External,
  ComponentState.Foreground,
]);

export function isHealthy(status: ComponentStatus): boolean {
  return goodStates.has(status.state);
}

export type StatusView = {
  readonly lines: readonly string[];
  /** True if the supervisor is running and every component is healthy. */
  readonly allHealthy: boolean;
};

/** @param alive whether a recorded process still runs */
export function statusView(
  state: Pick<StackState, 'supervisor' | 'components'>,
  nowMs: number,
  alive: (identity: ProcessIdentity) => boolean,
): StatusView {
  const supervised = alive(state.supervisor);
  const rows = state.components.map((status) => row(status, nowMs, supervised, alive));
  const header = ['COMPONENT', 'STATE', 'PID', 'PORT', 'UPTIME', 'RESTARTS', 'LAST REASON'];
  const orphans = state.components.filter(({ process }) => process !== null && alive(process));
  const lines = formatTable([header, ...rows]);
  if (!supervised) {
    const left = orphans.length > 0 ? ` Orphaned processes: ${orphans.length}.` : '';
    lines.push('', `The supervisor is not running.${left}`);
  }
  return { lines, allHealthy: supervised && state.components.every(isHealthy) };
}

function row(
  status: ComponentStatus,
  nowMs: number,
  supervised: boolean,
  alive: (identity: ProcessIdentity) => boolean,
): string[] {
  const { name, process, port, startedAtMs, restarts, reason } = status;
  const lives = process !== null && alive(process);
  const shown = supervised ? status.state : lives ? 'orphaned' : ComponentState.Stopped;
  const running = supervised && startedAtMs !== null && process !== null;
  return [
    name,
    shown,
    lives ? String(process.pid) : '-',
    port === null ? '-' : String(port),
    running ? formatDuration(nowMs - startedAtMs) : '-',
    String(restarts),
    reason ?? '-',
  ];
}
