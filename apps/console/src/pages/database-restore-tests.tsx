import { Group } from '@mantine/core';
import { formatCount } from '@windlass/base';
import { Facts, Section } from '../components/page.tsx';
import { StateBadge } from '../components/state.tsx';
import { StepCommands } from '../components/step-commands.tsx';
import { Ago, Time } from '../components/text.tsx';
import { capitalize } from '../data/format.ts';
import type { CardProps } from '../details/database.tsx';
import { DialogButton } from '../dialogs/openers.tsx';

const warnings = { failed: 'Last restore failed', overdue: 'Overdue' };

export function RestoreTests({ of: it, showsActions }: CardProps) {
  const { name, lastRestoredAt, restoreWarning, nextRestoreTestAt, restoreTest: test } = it;
  const actions = showsActions && (
    <Group gap="sm">
      <DialogButton dialog={{ kind: 'schedule-verify', name }}>Schedule tests</DialogButton>
      <DialogButton dialog={{ kind: 'verify-database', name }}>Test now</DialogButton>
    </Group>
  );
  return (
    <Section title="Restore tests" actions={actions}>
      <Facts
        of={{
          'Last proven': (
            <Group gap="sm">
              {lastRestoredAt === null ? 'Never' : <Ago at={lastRestoredAt} />}
              {restoreWarning !== 'none' && (
                <StateBadge of="warning">{warnings[restoreWarning]}</StateBadge>
              )}
            </Group>
          ),
          Interval: describeInterval(it),
          'Next test': nextRestoreTestAt && <Time at={nextRestoreTestAt} />,
          'Last test': test !== null && test.status !== 'proven' && (
            <>
              {capitalize(test.status)} (<Ago at={test.at} />
              ). {test.reason}
              <StepCommands steps={test.next} />
            </>
          ),
        }}
      />
    </Section>
  );
}

function describeInterval({ verifyEveryDays, nextRestoreTestAt, restoreTest }: CardProps['of']) {
  if (verifyEveryDays === null) return 'Not scheduled';
  const isPaused = nextRestoreTestAt === null && restoreTest?.status !== 'running';
  return `${formatCount(verifyEveryDays, 'day')}${isPaused ? ' (paused)' : ''}`;
}
