/** Checks 9 to 11, and 15. They compare the cluster before and after a command. */
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import type { Result } from './checks.ts';
import { type Fault, type Snapshot, topics, unless } from './snapshot.ts';

/** What has happened earlier, and doesn't show in the cluster. See `Model`. */
export type Known = {
  readonly isDamaged?: boolean;
  readonly hasExported?: boolean;
  readonly hasQuota?: boolean;
  readonly hasLostClaim?: boolean;
};

/** With two facts of the last spec that was applied. */
export type Side = Snapshot & {
  /** The names in `volumeClaims`. */
  readonly listedClaims: readonly string[];
  /** Whether it has exported a port that others had added. The snapshot leaves those out. */
  readonly listsOtherPort: boolean;
};
/** `command` is the first word of the line, such as `apply`. */
export type Effect = { readonly command: string; readonly before: Side; readonly after: Side };

/** Those about the change itself. Other warnings, such as about past releases, have no prefix. */
export const listWarnings = ({ stderr }: Result) =>
  stderr.split('\n').filter((line) => line.startsWith('warning: deployment '));

export const isRefusal = ({ code, stderr }: Result) => code !== 0 && /accept-?risk/i.test(stderr);

/** A plain rollback changes nothing if only a secret or the Service has changed. */
export const isDeclinedRollback = ({ stderr }: Result) =>
  stderr.includes('Nothing was rolled back');

/** The cluster already has the version that the rollback would restore. */
export const isEmptyRollback = ({ code, stderr }: Result) =>
  code === 3 && stderr.includes('already runs that version');

const isInPods = (path: string) => path.startsWith('deployments.spec.template.');

function listNewClaims({ before, after }: Effect) {
  const { volumeClaimIds: old } = before.workload;
  return [...after.workload.volumeClaimIds].flatMap(([name = '', id]) =>
    old.get(name) === id ? [] : [name],
  );
}

/** In a file, the user has written the names of the claim and the database. */
function listSwaps({ command, before, after }: Effect): Fault[] {
  return (['claim', 'database'] as const).flatMap((topic) => {
    const [from, to] = [before[topic], after[topic]];
    const isReplaced = topic === 'database' && from?.split('-')[0] === to?.split('-')[0];
    const isAsked = command === 'apply' && to !== undefined && !isReplaced;
    return unless(isAsked || !from || from === to, topic, `${from} has become ${to}`);
  });
}

function hasEmptiedClaim(effect: Effect): boolean {
  const { claim = '', listedClaims } = effect.before;
  const isKept = listedClaims.includes(claim) && effect.after.claim === claim;
  return isKept && listNewClaims(effect).includes(claim);
}

/** The pods mount a claim that this change has created. */
function mountsNewClaim(effect: Effect): boolean {
  const { before, after } = effect;
  const isCreation = before.workload.template === undefined;
  return !isCreation && after.claim !== undefined && listNewClaims(effect).includes(after.claim);
}

/** Unhealthy pods don't show which claim the last healthy ones had. */
function mayLeaveClaim(effect: Effect): boolean {
  const { claim, isReady, missing } = effect.before;
  const isKnownToHaveNone = claim === undefined && isReady && missing.length === 0;
  return !isKnownToHaveNone && mountsNewClaim(effect);
}

function hasRenamedClaim(effect: Effect): boolean {
  const { claim, isReady, missing } = effect.before;
  const wasInUse = claim !== undefined && isReady && missing.length === 0;
  return effect.command === 'apply' && wasInUse && mountsNewClaim(effect);
}

function hasMovedHost({ before, after }: Effect): boolean {
  const keepsHost = before.hosts.some((host) => after.hosts.includes(host));
  const old = before.ports.public;
  const isMoved = typeof old === 'number' && old !== after.ports.public;
  return keepsHost && isMoved && after.ports.existing.includes(old);
}

function listWrongPorts({ before, after }: Effect): Fault[] {
  return after.ports.unknown.flatMap((port) => {
    const isNew = !before.ports.targets.includes(port);
    const isDropped = before.ports.declared.includes(port) && after.ports.declared.length > 0;
    return unless(!isNew && !isDropped, 'port', `no pod has the port ${port}`);
  });
}

/** What needs a warning. */
function listHarm(effect: Effect): Fault[] {
  const { before, after } = effect;
  return [
    ...after.faults,
    ...listSwaps(effect),
    ...unless(!hasEmptiedClaim(effect), 'claim', 'the claim is a new one'),
    ...unless(!hasRenamedClaim(effect), 'claim', 'a new claim replaces the one in use'),
    ...unless(!hasMovedHost(effect), 'port', 'the hosts lead to another port'),
    ...listNewClaims(effect).flatMap((name) =>
      unless(name === after.claim, 'claim', `nothing mounts ${name}`),
    ),
    ...listWrongPorts(effect),
    ...before.hosts.flatMap((host) =>
      unless(after.hosts.includes(host), 'host', `${host} is gone`),
    ),
  ];
}

/** What justifies a warning, without needing one. */
function listDoubts(effect: Effect, { hasLostClaim }: Known): Fault[] {
  const { before, after } = effect;
  const [old, now] = [before, after].map(({ ports }) => [ports.declared, ports.targets]);
  const movesOnlyProbe = before.ports.unknown.length === 0 && isDeepStrictEqual(old, now);
  const mountsAll = after.listedClaims.every((name) => name === after.claim);
  const gainsClaim = effect.command === 'rollback' && before.claim !== after.claim;
  return [
    ...unless(after.ports.unknown.length === 0 || movesOnlyProbe, 'port', 'a target is unknown'),
    ...unless(['/', before.path].includes(after.path), 'host', 'the path is narrower'),
    ...unless(!after.isStopped, 'jobs', 'jobs run without the pods'),
    ...unless(!after.listsOtherPort, 'port', 'the target of an exported port is unknown'),
    ...unless(mountsAll, 'claim', 'nothing mounts a claim'),
    ...unless(!gainsClaim, 'claim', 'the pods return to an earlier claim'),
    ...unless(!mayLeaveClaim(effect), 'claim', 'the pods may leave a claim for a new one'),
    ...unless(!hasLostClaim, 'claim', 'a claim was lost'),
  ];
}

/** A rollback also restores the earlier values of what others have added to the pods. */
function mayUndoEdits({ command, before, after }: Effect): boolean {
  const hasPodAdditions = [...before.additions.values()].flat().some(isInPods);
  return (command === 'rollback' && hasPodAdditions) || listLostAdditions(before, after).length > 0;
}

/** Checks 9, 10 and 15. */
export function expectTrueWarnings(effect: Effect, known: Known, result: Result) {
  const { command, before, after } = effect;
  const warnings = listWarnings(result);
  const text = warnings.join('\n');
  // If others have edited the Service or the Ingress, their former ports and hosts say nothing.
  const isUncertain = ({ topic }: Fault) => known.isDamaged && ['port', 'host'].includes(topic);
  const harm = listHarm(effect).filter((fault) => !isUncertain(fault));
  const silent = harm.filter(({ topic }) => !topics[topic].test(text));
  expect(silent, `check 9: no harm without a warning\n${result.stderr}`).toEqual([]);
  if (!known.hasExported) expectAdditions(before, after, text, command === 'rollback');
  if (known.isDamaged) return;

  const causes = [...harm, ...listDoubts(effect, known)].map(({ topic }) => topics[topic]);
  if (known.hasExported || mayUndoEdits(effect)) causes.push(/outside of Windlass/);
  const needless = warnings.filter((warning) => !causes.some((cause) => cause.test(warning)));
  expect(needless, 'check 15: no warning without a cause').toEqual([]);
}

/** Check 11. @param refused the risks that the user had to accept */
export function expectTrueRisks(effect: Effect, known: Known, refused: readonly string[]) {
  const { command, before, after } = effect;
  const isRollback = command === 'rollback';
  const cannotStart = after.stopsAllPods && after.missing.length > 0;
  const replacesPods = !isDeepStrictEqual(before.workload.template, after.workload.template);
  const hasHosts = before.hosts.length > 0 && after.hosts.length > 0;
  const keepsHost = before.hosts.some((host) => after.hosts.includes(host));
  const swapsHosts = hasHosts && !keepsHost && !isRollback;
  const mayHaveLostClaim = Boolean(known.isDamaged) || Boolean(known.hasLostClaim);
  const swapsData = before.claim !== after.claim || before.database !== after.database;
  const swapsPort = hasMovedHost(effect) && !isRollback;
  const risks = {
    outage: { must: cannotStart && replacesPods && before.isReady, may: cannotStart },
    'host-swap': { must: swapsHosts, may: swapsHosts },
    // If others have edited the Service or the Ingress, their former ports say nothing.
    'port-swap': {
      must: swapsPort && !known.isDamaged,
      may: swapsPort || Boolean(known.isDamaged),
    },
    'wrong-port': {
      must: listWrongPorts(effect).length > 0 && !isRollback && !known.isDamaged,
      may: after.ports.unknown.length > 0 || after.listsOtherPort || Boolean(known.isDamaged),
    },
    'data-loss': {
      must: hasEmptiedClaim(effect),
      may: mayHaveLostClaim && listNewClaims(effect).length > 0,
    },
    // In a rollback, it depends on whether the deployment has been healthy with the current data.
    'data-swap': {
      must: hasRenamedClaim(effect),
      may: isRollback ? swapsData : mayLeaveClaim(effect),
    },
  };
  for (const [risk, { must, may }] of Object.entries(risks)) {
    if (refused.includes(risk)) expect(may, `check 11: ${risk} is refused for a cause`).toBe(true);
    else expect(must, `check 11: ${risk} is not refused`).toBe(false);
  }
}

/** An object that the spec no longer has takes its additions with it. */
function listLostAdditions(before: Snapshot, after: Snapshot): string[] {
  return [...after.additions].flatMap(
    ([uid, now]) => before.additions.get(uid)?.filter((path) => !now.includes(path)) ?? [],
  );
}

/** Check 10. */
export function expectAdditions(
  before: Snapshot,
  after: Snapshot,
  warnings = '',
  isRollback = false,
) {
  const gone = listLostAdditions(before, after)
    // A warning must name the kind, with which the path starts.
    .filter((path) => !warnings.toLowerCase().includes(path.replace(/(?:(?<=ss)e)?s\..*/, '')))
    // A rollback restores the whole pod template, as it has run.
    .filter((path) => !(isRollback && isInPods(path)));
  expect(gone, 'check 10: nothing that others added is gone').toEqual([]);
}
