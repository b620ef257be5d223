/**
 * Waits for a start. The first start on a machine compiles servers of the cluster for minutes.
 * Everything that works without a cluster is ready before that, and the user sees how to try it.
 */
import { condaFile, locateServers } from '@windlass/testkit';
import { createProgress, describeFasterStart } from '@windlass/tool-infra';
import { buildName } from '../components/kubernetes.ts';
import { loopbackHost } from '../ports/probe.ts';
import { print } from '../print.ts';
import type { StackSettings } from '../settings.ts';
import type { StackFolder } from '../state/folder.ts';
import { needsCluster } from '../state/plan.ts';
import type { ComponentStatus, StackState } from '../state/state-file.ts';
import { isHealthy } from '../state/view.ts';
import { windlassCommand } from './addresses.ts';
import { waitUntilReady } from './wait-ready.ts';

/** The compiler has its own deadline. This one is for a compiler that keeps being restarted. */
const buildDeadlineMs = 2 * 3_600_000;

/**
 * @param only selects the components to wait for; by default all
 * @throws CommandFailure as waitUntilReady does
 */
export async function waitForStart(
  folder: StackFolder,
  { readyDeadlineMs: deadlineMs }: StackSettings,
  only: (name: string) => boolean = () => true,
): Promise<StackState> {
  const shown = new Set<string>();
  const early = (name: string) => only(name) && !needsCluster(name);
  const state = await waitUntilReady(folder, { deadlineMs, shown, only: early });
  if (only(buildName) && state.components.some((each) => isBuilding(each))) {
    for (const line of describeEarlyAccess(folder.stack, state)) print(line);
    await untilBuilt(folder, shown);
  }
  return waitUntilReady(folder, { deadlineMs, shown, only });
}

function isBuilding(status: ComponentStatus): boolean {
  return status.name === buildName && !isHealthy(status);
}

async function untilBuilt(folder: StackFolder, shown: Set<string>): Promise<void> {
  const progress = createProgress(process.stdout);
  try {
    await waitUntilReady(folder, {
      deadlineMs: buildDeadlineMs,
      shown,
      only: (name) => name === buildName,
      whileWaiting: ([build]) => progress.show(build?.reason ?? ''),
    });
  } finally {
    progress.clear();
  }
}

/** Explains what already works without a cluster, with a command for each. */
function describeEarlyAccess(stack: string, state: StackState): string[] {
  const { lockmgr } = state.plan.ports;
  const hasKubernetes = locateServers().has('kubernetes');
  const hint = hasKubernetes ? null : describeFasterStart(condaFile, process.env);
  return [
    '',
    'The API and the locks are already available. Try them in a second terminal, in this folder:',
    '',
    `  ${windlassCommand(stack)} deploy hello --image nginx:1.27 --create --no-wait`,
    '',
    `  tools/bin/node libs/locks/lock-client/examples/typescript/locks.ts ${loopbackHost}:${lockmgr}`,
    '',
    hasKubernetes
      ? 'etcd and KWOK are being compiled. This takes about 2 minutes on two cores, only once.'
      : 'Kubernetes is being compiled. This takes 5 to 10 minutes on two cores, only once.',
    'After that, the remaining components start, and your deployment is applied.',
    ...(hint === null ? [] : [hint]),
    '',
  ];
}
