/** Prints the output of the machine for the scripts in testdata. */
import { LockCode, LockMode, type OperationResult } from '@windlass/lock-wire';
import type { LockMachine } from '../lock-machine.ts';
import {
  type ApplyOutput,
  type CommandOutcome,
  type LockEvent,
  LockEventKind,
  type LockView,
} from '../types.ts';
import { formatSessionName, parseSessionId } from './script-commands.ts';

/** Outcomes, results, lost holds, events. */
export function printOutput(output: ApplyOutput): readonly string[] {
  return [
    ...output.outcomes.map(printOutcome),
    ...output.results.map(
      ({ sessionId, result }) => `${formatSessionName(sessionId)}: ${printResult(result)}`,
    ),
    ...output.lost.map(
      ({ sessionId, key, token, code }) =>
        `${formatSessionName(sessionId)} lost ${key} token=${token} ${findName(LockCode, code)}`,
    ),
    ...output.events.map(printEvent),
  ];
}

export function printLock(lock: LockView | null, key: string): readonly string[] {
  if (lock === null) return [`${key}: free`];
  return [
    `${key}: ${printMode(lock)} last-exclusive=${lock.lastExclusiveToken}`,
    ...lock.holders.map(
      ({ sessionId, token, permits, metadata }) =>
        `  held by ${formatSessionName(sessionId)} token=${token}` +
        `${permits > 0 ? ` permits=${permits}` : ''}${printMetadata(metadata)}`,
    ),
    ...lock.waiters.map(
      (waiter, index) =>
        `  ${index + 1}. ${formatSessionName(waiter.sessionId)} seq=${waiter.sequence} ${printMode(waiter)}` +
        (waiter.permits > 0 ? ` permits=${waiter.permits}` : ''),
    ),
  ];
}

function printMode({ limit, mode }: { readonly limit: number; readonly mode: LockMode }): string {
  return findName(LockMode, mode) + (limit > 0 ? `(${limit})` : '');
}

export function printSession(machine: LockMachine, name: string): string {
  const session = machine.session(parseSessionId(name));
  if (session === null) return `session ${name}: none`;
  const { ttlMs, remainingMs, lastIndex, lastSequence, holdCount, waitCount } = session;
  const silent = remainingMs === null ? '' : ` left=${remainingMs}`;
  return (
    `session ${name}: ttl=${ttlMs}${silent} last-index=${lastIndex} last-seq=${lastSequence}` +
    ` holds=${holdCount} waits=${waitCount}`
  );
}

function printResult(result: OperationResult): string {
  const { sequence, code, token, lastExclusiveToken, position, message } = result;
  const parts = [`seq=${sequence}`, findName(LockCode, code)];
  if (token > 0) parts.push(`token=${token}`, `last-exclusive=${lastExclusiveToken}`);
  if (position > 0) parts.push(`position=${position}`);
  if (message !== '') parts.push(`(${message})`);
  return parts.join(' ');
}

function printEvent({ kind, key, sessionId, token, metadata }: LockEvent): string {
  const name = findName(LockEventKind, kind);
  return `event ${name} ${key} ${formatSessionName(sessionId)} token=${token}${printMetadata(metadata)}`;
}

function printMetadata(metadata: Uint8Array): string {
  return metadata.length === 0 ? '' : ` metadata=${new TextDecoder().decode(metadata)}`;
}

function printOutcome(outcome: CommandOutcome): string {
  const { kind, ...rest } = outcome;
  const fields = Object.entries(rest).map(([name, value]) => {
    if (name === 'sessionId') return formatSessionName(Number(value));
    return name === 'code' ? findName(LockCode, Number(value)) : `${name}=${value}`;
  });
  return [`=> ${kind}`, ...fields].join(' ');
}

function findName(names: Readonly<Record<string, number>>, value: number): string {
  return Object.keys(names).find((name) => names[name] === value) ?? String(value);
}
