/** For replicas that are asynchronous although their owner hasn't chosen that, such as older or adopted ones. */
import { type Finding, runbook } from '@windlass/diagnosis';
import { synchronousReplicasMin, wantsSynchronous } from '../spec/synchronous.ts';
import { Operator } from '../spec/types.ts';
import type { DatabaseFacts } from './types.ts';

const turnOn = { action: 'turn-on-synchronous', label: 'Turn on synchronous replication' } as const;
const decline = {
  action: 'turn-off-synchronous',
  label: 'Keep asynchronous replication',
  condition: 'if it may lose its last writes',
} as const;

export function checkReplication({ database, operations }: DatabaseFacts): Finding | null {
  const { operator, spec } = database;
  const hasChoice = operator === Operator.CloudNativePg && spec.replicas > 1;
  const hasChosen = spec.synchronous || spec.synchronousDeclined === true;
  const isChoosing = operations.some(
    ({ change, isSettled }) => !isSettled && change.synchronous !== undefined,
  );
  if (!hasChoice || hasChosen || isChoosing) return null;
  const canTurnOn = wantsSynchronous(spec);
  const title = 'A failover can lose acknowledged writes';
  return {
    severity: 'warning',
    state: 'asynchronous',
    since: null,
    title,
    sharedIssue: title,
    summary: 'Its replication is asynchronous, because synchronous is not set',
    advice:
      spec.replicas < synchronousReplicasMin
        ? `Scale it to ${synchronousReplicasMin} replicas, which can be synchronous, or set synchronous to false.`
        : 'Set synchronous to true, which makes each commit wait for a standby, or to false.',
    next: [...(canTurnOn ? [turnOn] : []), decline, runbook('database-unhealthy')],
  };
}
