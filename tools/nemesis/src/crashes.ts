/**
 * Finds apps that crashed with an unexpected exception. If a server is unavailable, an app may only
 * wait, or exit in an orderly way and log the reason. Also counts how often a worker woke up so
 * late that another worker had taken its revision. Both are read from the logs.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import type { Violation } from './workloads/workload.ts';

export type CrashWatch = {
  /** The crashes since the watch began. */
  readonly check: () => readonly Violation[];
  /** How often a worker tried to finish or return a revision that another worker had taken. */
  readonly revisionLeasesLost: () => number;
};

/** The supervisor truncates a log at 32 MiB. */
const readBytesMax = 32 * 1_024 * 1_024;

/** @param apps the components of the stack that are apps, including replicas */
export function watchCrashes(logFolder: string, apps: readonly string[]): CrashWatch {
  const files = apps.map((app) => ({ app, path: join(logFolder, `${app}.log`) }));
  const starts = new Map(files.map(({ path }) => [path, readFrom(path, null).end]));
  const added = (path: string) => readFrom(path, starts.get(path) ?? 0).text;
  return {
    check: () => files.flatMap(({ app, path }) => crashesIn(app, added(path))),
    revisionLeasesLost: () =>
      files.reduce(
        (sum, { path }) => sum + added(path).split('"msg":"revision_lease_lost"').length - 1,
        0,
      ),
  };
}

function crashesIn(app: string, log: string): readonly Violation[] {
  return log
    .split('\n')
    .filter((line) => line.includes('"msg":"app_crashed"'))
    .map((line) => ({
      rule: 'crashed',
      subject: app,
      detail: `${app} exited with an unexpected exception`,
      fields: { line },
    }));
}

/** Reads what was added since the offset. With null, only returns the end of the file. */
function readFrom(path: string, offset: number | null): { text: string; end: number } {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    // If the file was truncated, everything in it is new.
    const start = offset === null ? size : size < offset ? 0 : offset;
    const bytes = Buffer.alloc(Math.min(size - start, readBytesMax));
    const count = readSync(file, bytes, 0, bytes.length, start);
    return { text: bytes.toString('utf8', 0, count), end: size };
  } finally {
    closeSync(file);
  }
}
