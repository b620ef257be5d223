/** The page of one database: its status, operations, drift and backups. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import { Explanation } from '../components/diagnosis.tsx';
import { Loaded, Page, Section } from '../components/page.tsx';
import { Quiet, State } from '../components/text.tsx';
import { getDatabaseState } from '../data/format.ts';
import { mayChange } from '../data/permissions.ts';
import { usePoll } from '../data/poll.ts';
import { useName } from '../data/url-params.ts';
import { readDiagnosis } from '../data/why.ts';
import { createClusterTabs } from '../details/cluster.tsx';
import { Backups, Connection, Credentials } from '../details/database.tsx';
import { Details, type Tab } from '../details/details.tsx';
import type { DialogProps } from '../dialogs/dialog.ts';
import { DialogButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { BackupSummary, Drift, Operations, useOperations } from './database-sections.tsx';

type Database = Schemas['Database'];

export default function DatabasePage() {
  const name = useName();
  const { api, me } = useSession();
  const result = usePoll(['database', name], (signal) =>
    Promise.all([
      bodyOf(api.GET('/api/v1/databases/{id}', { params: { path: { id: name } }, signal })),
      readDiagnosis(api, 'database', name, signal),
    ]),
  );
  const operations = useOperations(name);
  const database = result.data?.[0];
  const canChange = database?.status === 'present' && mayChange(me, database);
  return (
    <Page
      title={name}
      state={database && <Summary of={database} />}
      actions={canChange && <Actions of={database} />}
    >
      <Loaded result={result}>
        {([it, diagnosis]) => (
          <>
            {diagnosis && (
              <Section title="Status">
                <div className="line">
                  <Explanation diagnosis={diagnosis} />
                </div>
              </Section>
            )}
            <Operations list={operations} canChange={canChange} />
            {it.status === 'present' && <Drift name={name} />}
            <BackupSummary of={it} canChange={canChange} />
            {(operations.data || operations.error) && (
              <Details tabs={createTabs(name, canChange)} />
            )}
          </>
        )}
      </Loaded>
    </Page>
  );
}

function createTabs(name: string, canChange: boolean): Tab[] {
  const credentials = {
    id: 'credentials',
    label: 'Credentials',
    content: <Credentials name={name} />,
  };
  return [
    { id: 'connection', label: 'Connection', content: <Connection name={name} /> },
    ...(canChange ? [credentials] : []),
    { id: 'backups', label: 'Backups', content: <Backups name={name} /> },
    ...createClusterTabs({ kind: 'database', name }),
  ];
}

function Summary({ of: it }: { readonly of: Database }) {
  const { version, replicas, storage } = it.spec;
  const facts = [
    `${it.engine} ${version ?? ''}`.trim(),
    it.operator,
    formatCount(replicas, 'replica'),
    storage,
    it.deletionProtection && 'protected',
    it.team === null ? `owner ${it.userId}` : `team ${it.team}`,
  ];
  return (
    <>
      <b>
        <State of={getDatabaseState(it)} />
      </b>
      <Quiet>{facts.filter(Boolean).join(', ')}</Quiet>
    </>
  );
}

function Actions({ of: { name, spec, healthStatus } }: { readonly of: Database }) {
  const button = (action: DialogProps<'database'>['action'], text: string) => (
    <DialogButton dialog={{ kind: 'database', name, action }}>{text}</DialogButton>
  );
  if (healthStatus === 'missing') return button('recreate', 'Recreate…');
  if (spec.halted) return button('resume', 'Resume…');
  return (
    <>
      {button('restart', 'Restart…')}
      {button('scale', 'Scale…')}
      {button('resize', 'Resize…')}
      {button('grow', 'Grow…')}
    </>
  );
}
