/** The files about the processes of the lease consumers. tools/streams writes them. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

export type ConsumerRow = {
  readonly pod: string;
  readonly pid: number;
  readonly port: number;
  readonly isReady: boolean;
  readonly restarts: number;
};

/** The processes that were recorded last. Empty if none are running. */
export function readConsumers(file: string | null): readonly ConsumerRow[] {
  if (file === null || !existsSync(file)) return [];
  const rows: unknown = JSON.parse(readFileSync(file, 'utf8'));
  return Array.isArray(rows) ? rows.filter(isConsumerRow) : [];
}

/** The desired number of consumers in a stack without Kubernetes. */
export function readReplicas(file: string): number {
  return Number(readFileSync(file, 'utf8'));
}

export function writeReplicas(file: string, replicas: number): void {
  writeFileSync(`${file}.next`, `${replicas}\n`);
  renameSync(`${file}.next`, file);
}

function isConsumerRow(row: unknown): row is ConsumerRow {
  return typeof row === 'object' && row !== null && 'pod' in row && 'port' in row;
}
