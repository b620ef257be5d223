import { NativeSelect, Text, TextInput } from '@mantine/core';
import { qualifyName, shortName } from '@windlass/team-model';
import { useState } from 'react';
import { Loaded } from '../components/page.tsx';
import { RecoveryTimeline, useBackups } from '../components/recovery-window.tsx';
import { Ago } from '../components/text.tsx';
import { formatClock } from '../data/format.ts';
import { getNowMs } from '../data/now.ts';
import { Confirm } from './confirm.tsx';
import { useSeenDatabase } from './database.tsx';
import { CreationPreview, useCreation } from './database-creation.tsx';
import { toCommand } from './database-view.ts';
import type { DialogProps } from './dialog.ts';
import { listPoints, toRestore } from './restore-points.ts';

const labels = { name: 'New name', 'restore.time': 'Time (UTC)' };
/** With `-restored`, a name has at most 35 characters. */
const PREFIX_LENGTH_MAX = 26;

function LocalTime({ at }: { readonly at: string }) {
  const time = new Date(at);
  if (Number.isNaN(time.getTime())) return 'Such as 2026-12-27 09:30:00';
  if (time.getTimezoneOffset() === 0) return <Ago at={time.toISOString()} />;
  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
  return (
    <>
      <Ago at={time.toISOString()} />. In your time zone ({timeZone}):{' '}
      {formatClock(time, null, true)}
    </>
  );
}

export function RestoreDialog({ name, backup }: DialogProps<'restore-database'>) {
  const seen = useSeenDatabase(name);
  const source = seen.data?.database;
  const backups = useBackups(name);
  const [openedAtMs] = useState(getNowMs);
  const groups = backups.data ? listPoints(backups.data, openedAtMs) : [];
  const points = groups.flatMap(({ items }) => items.map(({ value }) => value));
  const [chosen, choose] = useState(backup && `backup:${backup}`);
  // A new backup must not replace the default that the user has seen.
  if (chosen === undefined && points[0]) choose(points[0]);
  const point = chosen ?? 'time:';
  const [copy, setCopy] = useState(`${shortName(name).slice(0, PREFIX_LENGTH_MAX)}-restored`);
  const restore = toRestore(point);
  const isComplete = source && copy !== '' && point !== 'time:';
  const draft = isComplete && {
    id: qualifyName(copy, source.namespace),
    body: { engine: source.engine, restore: { database: source.id, ...restore } },
  };
  const creation = useCreation(draft || null, `Restore ${shortName(name)} into ${copy}`, labels);
  const { backup: named, ...options } = restore;
  const names = named ? [named, copy] : [copy];
  const pointAt = named
    ? backups.data?.items.find((it) => it.name === named)?.createdAt
    : (restore.time ?? backups.data?.latestRestoreAt);
  return (
    <Confirm
      question={`restore ${shortName(name)} into a new database?`}
      verb="Restore"
      command={
        isComplete ? toCommand('restore', source, options).toSpliced(3, 0, ...names) : undefined
      }
      {...creation.confirm}
    >
      <Loaded result={backups}>
        {(list) => <RecoveryTimeline of={list} chosenAt={pointAt ?? ''} />}
      </Loaded>
      <NativeSelect
        label="Restore to"
        data={groups}
        value={points.includes(point) ? point : 'time:'}
        onChange={({ target }) => choose(target.value)}
      />
      {chosen && restore.time !== undefined && (
        <TextInput
          {...creation.describe('restore.time')}
          description={<LocalTime at={restore.time} />}
          value={point.slice('time:'.length)}
          onChange={({ target }) => choose(`time:${target.value}`)}
        />
      )}
      <TextInput
        {...creation.describe('name')}
        autoCapitalize="none"
        value={copy}
        onChange={({ target }) => setCopy(target.value.trim())}
      />
      <Text>
        The original is not changed, and your deployments keep using it. The new database has its
        own password.
      </Text>
      <Loaded once result={seen}>
        {({ database }) => <CreationPreview of={creation} body={{}} spec={database.spec} />}
      </Loaded>
    </Confirm>
  );
}
