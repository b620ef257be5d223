/** The page of one database: what is wrong, its instances, what can be restored, and its changes. */

import { bodyOf } from '@windlass/api-client';
import { shortName } from '@windlass/team-model';
import { Breadcrumb } from '../components/breadcrumb.tsx';
import { IssueBanner } from '../components/diagnosis.tsx';
import { Columns, Loaded, Page } from '../components/page.tsx';
import { StateBadge } from '../components/state.tsx';
import { getDatabaseState } from '../data/format.ts';
import { seesActions } from '../data/permissions.ts';
import { usePoll } from '../data/poll.ts';
import { useName, useParameter } from '../data/url-params.ts';
import { readDiagnosis } from '../data/why.ts';
import { createClusterTabs } from '../details/cluster.tsx';
import { Backups, type CardProps, Connection, RecoveryWindow } from '../details/database.tsx';
import { Details } from '../details/details.tsx';
import { ActionItem, ActionMenu } from '../dialogs/action-menu.tsx';
import type { Dialog } from '../dialogs/dialog.ts';
import { DialogButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { RestoreTests } from './database-restore-tests.tsx';
import { Drift, Instances, Operations, Settings } from './database-sections.tsx';
import { Usage } from './database-usage.tsx';

/** Further actions are in a menu. */
const BUTTONS_MAX = 3;

export default function DatabasePage() {
  const name = useName();
  const [tab] = useParameter('tab');
  const { api, me } = useSession();
  const result = usePoll(['database', name], (signal) =>
    Promise.all([
      bodyOf(api.GET('/api/v1/databases/{id}', { params: { path: { id: name } }, signal })),
      readDiagnosis(api, 'database', name, signal),
    ]),
  );
  const database = result.data?.[0];
  const showsActions = database !== undefined && seesActions(me, database);
  return (
    <Page
      title={shortName(name)}
      breadcrumb={<Breadcrumb list="databases" namespace={database?.namespace} />}
      state={database && <StateBadge of={getDatabaseState(database)} />}
      namespace={database?.namespace}
      actions={showsActions && <Actions of={database} />}
    >
      <Loaded result={result} fills="page">
        {([it, diagnosis]) => (
          <Details
            banner={
              diagnosis && (
                <IssueBanner diagnosis={diagnosis} here={tab === 'backups' ? tab : undefined} />
              )
            }
            tabs={[
              {
                id: 'summary',
                label: 'Summary',
                content: <Summary of={it} showsActions={showsActions} />,
              },
              {
                id: 'backups',
                label: 'Backups',
                content: <Backups of={it} showsActions={showsActions} />,
              },
              ...createClusterTabs({ kind: 'database', name }),
            ]}
          />
        )}
      </Loaded>
    </Page>
  );
}

function Summary(props: CardProps) {
  const { of: it, showsActions } = props;
  const isPresent = it.status === 'present';
  const isCopy = it.testOf !== null;
  return (
    <Columns
      aside={
        <>
          {isPresent && !isCopy && <Connection {...props} />}
          <Settings of={it} />
        </>
      }
    >
      {isPresent && <Instances of={it} />}
      {isPresent && !isCopy && <Usage of={it.usage} />}
      {!isCopy && <RecoveryWindow {...props} />}
      {isPresent && !isCopy && <RestoreTests {...props} />}
      <Operations of={it} showsActions={showsActions && isPresent} />
      {isPresent && <Drift name={it.name} />}
    </Columns>
  );
}

/** The most common first. */
const operations = [
  ['recreate', 'Recreate'],
  ['resume', 'Resume'],
  ['backup', 'Back up now'],
  ['scale', 'Scale'],
  ['restart', 'Restart'],
  ['resize', 'Resize'],
  ['grow', 'Grow storage'],
  ['schedule-backups', 'Schedule backups'],
  ['halt', 'Halt'],
] as const;

function listActions({ name, status, allowedOperations }: CardProps['of']): [string, Dialog][] {
  const allowed = operations.filter(([type]) => allowedOperations.includes(type));
  return [
    ...allowed.map(([action, label]): [string, Dialog] => [
      label,
      { kind: 'database', name, action },
    ]),
    // For a protected database, the dialog explains how to allow it.
    [status === 'present' ? 'Delete' : 'Delete data', { kind: 'delete-database', name }],
  ];
}

function Actions({ of: it }: Pick<CardProps, 'of'>) {
  const actions = listActions(it);
  const more = actions.slice(BUTTONS_MAX);
  return (
    <>
      {actions.slice(0, BUTTONS_MAX).map(([label, dialog]) => (
        <DialogButton key={label} dialog={dialog}>
          {label}
        </DialogButton>
      ))}
      {more.length > 0 && (
        <ActionMenu>
          {more.map(([label, dialog]) => (
            <ActionItem key={label} label={label} dialog={dialog} />
          ))}
        </ActionMenu>
      )}
    </>
  );
}
