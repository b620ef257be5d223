/** The page of one deployment: what is wrong first, then its details, pods and revisions. */
import { Menu, Stack } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { shortName } from '@windlass/team-model';
import { lazy, type ReactNode, Suspense, useRef } from 'react';
import { Breadcrumb } from '../components/breadcrumb.tsx';
import { IssueBanner } from '../components/diagnosis.tsx';
import { Empty, Loaded, Loading, Page, Section } from '../components/page.tsx';
import { StateBadge } from '../components/state.tsx';
import { PageLink } from '../components/text.tsx';
import { nullIfMissing } from '../data/errors.ts';
import { seesActions } from '../data/permissions.ts';
import { usePagedList, usePoll } from '../data/poll.ts';
import { findRevision } from '../data/revisions.ts';
import { useName, useParameter } from '../data/url-params.ts';
import { readDiagnosis } from '../data/why.ts';
import { Events } from '../details/cluster.tsx';
import { Details } from '../details/details.tsx';
import { Environment } from '../details/environment.tsx';
import { Graphs } from '../details/graphs.tsx';
import { Jobs } from '../details/jobs.tsx';
import { Logs, RunLog } from '../details/logs.tsx';
import { ActionItem, ActionMenu } from '../dialogs/action-menu.tsx';
import type { DialogProps } from '../dialogs/dialog.ts';
import { DialogButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { DeploymentFacts, Drift } from './deployment-facts.tsx';
import { Revisions, Rollout } from './deployment-rollout.tsx';

type Deployment = Schemas['Deployment'];
type Spec = Schemas['DeploymentSpec'];

const Yaml = lazy(() => import('../details/yaml.tsx'));

const FIRST_REVISIONS = 5;

function useDeployment(name: string) {
  const { api } = useSession();
  const path = { id: name };
  // A revision's spec never changes, so it is read once.
  const applied = useRef<{ revision: number; spec: Spec | undefined }>(null);
  const result = usePoll(['deployment', name], async (signal) => {
    const diagnosis = await readDiagnosis(api, 'deployment', name, signal);
    // Each read of a missing deployment would be in the audit trail.
    if (diagnosis === null) return { deployment: null, diagnosis, spec: undefined };
    // Until a revision is applied, it only has a diagnosis.
    const deployment = await nullIfMissing(
      bodyOf(api.GET('/api/v1/deployments/{id}', { params: { path }, signal })),
    );
    if (deployment && applied.current?.revision !== deployment.revision) {
      const { revision } = deployment;
      applied.current = { revision, spec: (await findRevision(api, name, revision, signal))?.spec };
    }
    return { deployment, diagnosis, spec: applied.current?.spec };
  });
  const history = usePagedList(
    ['deployment', name, 'history'],
    (query, signal) =>
      bodyOf(api.GET('/api/v1/deployments/{id}/history', { params: { path, query }, signal })),
    FIRST_REVISIONS,
  );
  return { result, history };
}

export default function DeploymentPage() {
  const name = useName();
  const [run] = useParameter('run');
  const { me } = useSession();
  const { result, history } = useDeployment(name);
  const { deployment = null, diagnosis = null, spec } = result.data ?? {};
  const showsActions =
    diagnosis !== null &&
    deployment?.health !== 'Deleting' &&
    seesActions(me, deployment ?? diagnosis);
  const namespace = deployment?.namespace ?? diagnosis?.namespace;
  const state = deployment?.health ?? diagnosis?.state;
  const revisions = (
    <Revisions name={name} list={history} live={deployment} showsActions={showsActions} />
  );
  const banner = diagnosis && <IssueBanner diagnosis={diagnosis} />;
  return (
    <Page
      title={name}
      heading={shortName(name)}
      breadcrumb={<Breadcrumb list="deployments" namespace={namespace} />}
      state={state && <StateBadge of={state} />}
      namespace={namespace}
      actions={showsActions && <Actions name={name} live={deployment} />}
    >
      <Loaded result={result} fills="page">
        {() => {
          if (deployment)
            return <Tabs of={deployment} {...{ spec, showsActions, banner, revisions }} />;
          if (diagnosis)
            return (
              <Stack>
                {banner}
                {run && <RunLog name={name} run={run} />}
                {revisions}
              </Stack>
            );
          return (
            <Section>
              <Empty title="Deployment not found">
                It does not exist, or you do not have access to it.
                <PageLink to="/deployments">View all deployments</PageLink>
              </Empty>
            </Section>
          );
        }}
      </Loaded>
    </Page>
  );
}

function Tabs(props: {
  readonly of: Deployment;
  readonly spec: Spec | undefined;
  readonly showsActions: boolean;
  readonly banner: ReactNode;
  readonly revisions: ReactNode;
}) {
  const { of, spec, showsActions, banner, revisions } = props;
  const subject = { kind: 'deployment', name: of.identifier } as const;
  const contents = {
    Summary: (
      <Stack>
        <DeploymentFacts of={of} spec={spec} />
        <Rollout of={of} />
        {revisions}
        <Drift of={of} />
      </Stack>
    ),
    Logs: <Logs {...subject} />,
    Graphs: <Graphs {...subject} />,
    Environment: <Environment of={of} spec={spec} showsActions={showsActions} />,
    Jobs: <Jobs of={of} showsActions={showsActions} />,
    Events: <Events {...subject} />,
    YAML: (
      <Suspense fallback={<Loading />}>
        <Yaml of={of} showsActions={showsActions} />
      </Suspense>
    ),
  };
  const tabs = Object.entries(contents).map(([label, content]) => ({
    id: label.toLowerCase(),
    label,
    content,
  }));
  return <Details tabs={tabs} banner={banner} />;
}

/** @param props.live null until a revision is applied */
function Actions({ name, live }: { readonly name: string; readonly live: Deployment | null }) {
  const operate = (action: DialogProps<'deployment'>['action']) =>
    ({ kind: 'deployment', name, action }) as const;
  const edit = (action: DialogProps<'edit-deployment'>['action']) =>
    ({ kind: 'edit-deployment', name, action }) as const;
  return (
    <>
      <DialogButton dialog={edit('image')}>Deploy image</DialogButton>
      {live && <DialogButton dialog={operate('scale')}>Scale</DialogButton>}
      {live && <DialogButton dialog={operate('restart')}>Restart</DialogButton>}
      <ActionMenu>
        {live && <ActionItem label="Roll back" dialog={operate('rollback')} />}
        {live &&
          (live.paused ? (
            <ActionItem label="Resume" dialog={operate('resume')} />
          ) : (
            <ActionItem label="Pause" dialog={operate('pause')} />
          ))}
        {live && <ActionItem label="Run a command" dialog={{ kind: 'run', name }} />}
        <ActionItem label="Edit YAML" dialog={edit('yaml')} />
        <Menu.Divider />
        <ActionItem label="Delete" dialog={edit('delete')} />
      </ActionMenu>
    </>
  );
}
