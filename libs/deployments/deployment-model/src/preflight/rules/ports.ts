/**
 * Whether the Service reaches the pods. A pod can listen on a port that nothing mentions, so only
 * the change that causes a mismatch is a risk. Moving a probe doesn't move the application.
 */
import { formatNames } from '@windlass/base';
import type { Comparison, Finding } from '../comparison.ts';
import type { Warning } from '../types.ts';
import type { Ports, Target } from '../usage/ports.ts';

/** The change sets a target that matches no known port, or takes a target's port out of `ports`. */
export function findNewUnknownTargets({ before, after, isRollback }: Comparison): Finding[] {
  const changesDeclaredPorts = before.ports.declared.join() !== after.ports.declared.join();
  const caused = listUnknownTargets(after.ports).filter(({ port }) => {
    const isNewTarget = !before.ports.targets.some((target) => target.port === port);
    const losesItsPort = changesDeclaredPorts && before.ports.known.includes(port);
    return isNewTarget || losesItsPort;
  });
  // A rollback returns to pods that have worked, even if they lack a newer port.
  const risk = isRollback ? undefined : 'wrong-port';
  return caused.map((target) => ({ ...toFinding(target, after.ports), risk }));
}

/** Keeps the warning of an earlier change until the target matches a known port. */
export function recallUnknownTargets({ after, reported = [] }: Comparison): Finding[] {
  return listUnknownTargets(after.ports)
    .filter((target) => reported.some((warning) => isAbout(warning, target)))
    .map((target) => toFinding(target, after.ports));
}

/** The Service's targets on which the pods don't seem to listen. */
export function listUnknownTargets({ targets, known, describesMainContainer }: Ports): Target[] {
  return targets.filter(
    ({ port, isUndefinedName }) =>
      isUndefinedName || (describesMainContainer && !known.includes(port)),
  );
}

function isAbout({ code, parameters }: Warning, target: Target): boolean {
  return code === 'target-port-unknown' && parameters?.port === target.port;
}

function toFinding({ field, port }: Target, { known }: Ports): Finding {
  const message = `The Service sends requests to port ${port}, but the pods declare or probe ${formatNames(known)}. Set ${field}, or if they listen on ${port} too, list it in \`ports\`.`;
  return { code: 'target-port-unknown', field, parameters: { port }, message };
}
