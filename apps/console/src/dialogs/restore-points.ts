/** What a database can be restored to. A point is `latest`, `backup:NAME` or `time:TEXT`. */
import type { Schemas } from '@windlass/api-client';
import { shortName } from '@windlass/team-model';
import { formatUtc } from '../data/format.ts';

const TEN_MINUTES_MS = 600_000;

const toPoint = (label: string, at: string) => ({ label, value: `time:${formatUtc(at)}` });

type PointGroup = {
  readonly group: string;
  readonly items: { readonly label: string; readonly value: string }[];
};

/** The options of a select, in groups. The first one is the default. */
export function listPoints(list: Schemas['BackupList'], nowMs: number): PointGroup[] {
  const { items, releases, earliestRestoreAt: from, latestRestoreAt: to } = list;
  const recent = new Date(nowMs - TEN_MINUTES_MS).toISOString();
  const groups = {
    'Point in time': [
      ...(from && to && from <= recent && recent <= to ? [toPoint('10 minutes ago', recent)] : []),
      ...(from ? [{ label: 'The latest archived data', value: 'latest' }] : []),
      ...(from && to ? [{ label: 'Another time', value: 'time:' }] : []),
    ],
    // The last minutes aren't in the window yet. The API says so at the field.
    Releases: releases
      .filter(({ startedAt }) => from && from <= startedAt)
      .map(({ deployment, revision, startedAt }) =>
        toPoint(`Before the release of ${shortName(deployment)}, revision ${revision}`, startedAt),
      ),
    Backups: items
      .filter(({ status }) => status === 'done')
      .map((it) => ({
        label: `Backup of ${formatUtc(it.createdAt)} UTC`,
        value: `backup:${it.name}`,
      })),
  };
  return Object.entries(groups)
    .map(([group, points]) => ({ group, items: points }))
    .filter((each) => each.items.length > 0);
}

/** The fields of the API's `restore`. A time is in UTC, unless it was pasted with its zone. */
export function toRestore(point: string): { readonly time?: string; readonly backup?: string } {
  if (point === 'latest') return {};
  const value = point.slice(point.indexOf(':') + 1).trim();
  if (point.startsWith('backup:')) return { backup: value };
  const time = value.replace(' ', 'T').replace(/T\d\d:\d\d$/, '$&:00');
  return { time: /(?:Z|[+-]\d\d:\d\d)$/i.test(time) ? time : `${time}Z` };
}
