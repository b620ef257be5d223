/** The times that a database can be restored to, with its backups and the releases that used it. */
import './recovery-window.css';
import { Text } from '@mantine/core';
import { useElementSize } from '@mantine/hooks';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import { formatUtc, getTone } from '../data/format.ts';
import { getNowMs } from '../data/now.ts';
import { type QueryResult, usePoll } from '../data/poll.ts';
import { useSession } from '../session/session.ts';
import { placeLabels } from './place-labels.ts';

type List = Schemas['BackupList'];
type Label = { readonly text: string; readonly share: number; readonly tone: string };

/** On a shorter line, labels show the time instead of the day. */
const DAYS_FROM_MS = 2 * 86_400_000;
/** With less room for each backup, the successful ones become small dots. */
const BACKUP_PX_MIN = 20;

/** All components that use this hook share one request. */
export function useBackups(name: string): QueryResult<List> {
  const { api } = useSession();
  return usePoll(['database', name, 'backups'], (signal) =>
    bodyOf(api.GET('/api/v1/databases/{id}/backups', { params: { path: { id: name } }, signal })),
  );
}

function describeWindow({ items, archive, earliestRestoreAt: from, latestRestoreAt: to }: List) {
  if (from && to)
    return `You can restore to any time from ${formatUtc(from)} to ${formatUtc(to)} UTC.`;
  if (from) return 'You can restore a backup. No later time is sure to be archived yet.';
  if (archive || !items.some(({ status }) => status === 'done'))
    return 'You can restore once a backup has succeeded.';
  return 'You can restore a backup, but not the times in between. Dates are in UTC.';
}

function Labels({ of, linePx }: { readonly of: readonly Label[]; readonly linePx: number }) {
  return (
    <div className="timeline-labels">
      {placeLabels(of, linePx).map(({ text, tone, left, width }) => (
        <span key={text} data-tone={tone} style={{ left, width }}>
          {text}
        </span>
      ))}
    </div>
  );
}

function toMarks({ items, releases }: List, endMs: number) {
  const spanMs = Math.max(1, endMs - Date.parse(items.at(-1)?.createdAt ?? ''));
  // Leaves room before the first backup, where nothing can be restored.
  const toShare = (at: string) => Math.min(1, 1 - ((endMs - Date.parse(at)) / spanMs) * 0.95);
  const day = new Intl.DateTimeFormat('en', { month: 'short', day: 'numeric', timeZone: 'UTC' });
  const backups = items.map(({ name, status, createdAt: at, size }) => {
    const date = spanMs < DAYS_FROM_MS ? formatUtc(at).slice(11, 16) : day.format(new Date(at));
    return {
      share: toShare(at),
      tone: getTone(status),
      text: status === 'done' ? date : `${date}, ${status}`,
      title: [`Backup ${name}`, `${formatUtc(at)} UTC`, size, status].filter(Boolean).join(', '),
    };
  });
  const runs = releases.map(({ deployment, revision, status, startedAt: at }) => {
    const kind = status === 'failed' ? 'Failed release' : 'Release';
    const text = `${kind} of ${shortName(deployment)}, revision ${revision}`;
    const tone = status === 'failed' ? 'critical' : 'progress';
    return { share: toShare(at), tone, text, title: `${text}, ${formatUtc(at)} UTC` };
  });
  return { toShare, backups, runs };
}

const percent = (share: number) => `${share * 100}%`;
/** A dot at the end of the line stays within it. */
const toDotLeft = (share: number) => `min(${percent(share)}, 100% - 0.5rem)`;

/** @param props.chosenAt the time to restore to. It is marked, if it is on the line. */
export function RecoveryTimeline(props: { readonly of: List; readonly chosenAt?: string }) {
  const { of: list, chosenAt } = props;
  const { earliestRestoreAt: from, latestRestoreAt: to, isArchiving } = list;
  const { ref, width } = useElementSize();
  const stoppedAt = isArchiving ? null : (to ?? from);
  // Ten lost minutes must also be visible on a line of two weeks, so the line can be longer.
  const stoppedMs = Date.parse(stoppedAt ?? '');
  const gapEndMs = stoppedMs + (stoppedMs - Date.parse(from ?? '')) / 10;
  const { toShare, backups, runs } = toMarks(list, Math.max(getNowMs(), gapEndMs || 0));
  const point = { text: 'Restore point', tone: 'chosen', share: toShare(chosenAt ?? '') };
  const above = point.share >= 0 ? [point, ...runs] : runs;
  const failed = backups.filter(({ tone }) => tone === 'critical');
  const good = backups.filter(({ tone }) => tone === 'healthy').toReversed();
  const now = stoppedAt
    ? { text: 'not archived', tone: 'critical' }
    : { text: 'now', tone: 'quiet' };
  const dates = [{ ...now, share: 1 }, ...failed, ...good.map((it) => ({ ...it, tone: 'quiet' }))];
  const counts = `${formatCount(backups.length, 'backup')}, ${failed.length} failed`;
  const label = [counts, ...runs.map(({ title }) => title)].join('. ');
  return (
    <div>
      <div ref={ref} className="timeline" role="img" aria-label={label}>
        {(runs.length > 0 || chosenAt !== undefined) && <Labels of={above} linePx={width} />}
        <div className="timeline-line" data-dense={width < backups.length * BACKUP_PX_MIN}>
          {from && to && (
            <div style={{ left: percent(toShare(from)), right: percent(1 - toShare(to)) }} />
          )}
          {stoppedAt && <div data-gap style={{ width: percent(1 - toShare(stoppedAt)) }} />}
          {runs.map(({ share, tone, title }) => (
            <i key={title} data-tone={tone} title={title} style={{ left: percent(share) }} />
          ))}
          {backups.map(({ share, tone, title }) => (
            <span key={title} data-tone={tone} title={title} style={{ left: toDotLeft(share) }}>
              {tone === 'critical' ? '!' : tone === 'progress' && '↻'}
            </span>
          ))}
          {point.share >= 0 && <b style={{ left: toDotLeft(point.share) }} />}
        </div>
        <Labels of={dates} linePx={width} />
      </div>
      <Text c="dimmed" fz={13} mt="sm">
        {describeWindow(list)}
        {runs.some(({ tone }) => tone === 'critical') && ' A dashed line is a failed release.'}
        {stoppedAt && <b data-tone="critical"> Later changes are not being archived.</b>}
      </Text>
    </div>
  );
}
