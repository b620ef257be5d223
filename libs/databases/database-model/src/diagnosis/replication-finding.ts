/** Synchronous replication has a price, so it isn't the default. Instead, the owner must choose. */
import { type Finding, runbook } from '@windlass/diagnosis';
import { listUnsafeParameters, synchronousReplicasMin } from '../spec/synchronous.ts';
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
  const hasChoice = operator === Operator.CloudNativePg && spec.replicas >= synchronousReplicasMin;
  const hasChosen = spec.synchronous || spec.synchronousDeclined === true;
  const isChoosing = operations.some(
    ({ change, isSettled }) => !isSettled && change.synchronous !== undefined,
  );
  if (!hasChoice || hasChosen || isChoosing) return null;
  const canTurnOn = listUnsafeParameters(spec.config).length === 0;
  const title = 'A failover can lose acknowledged writes';
  return {
    severity: 'warning',
    state: 'asynchronous',
    since: null,
    title,
    sharedIssue: title,
    summary: 'Its replication is asynchronous, because synchronous is not set',
    advice: 'Set synchronous to true, which makes each commit wait for a standby, or to false.',
    next: [...(canTurnOn ? [turnOn] : []), decline, runbook('database-unhealthy')],
  };
}
