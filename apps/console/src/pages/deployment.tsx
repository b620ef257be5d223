/** The page of one deployment. Its status and history come before the details. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { Explanation } from '../components/diagnosis.tsx';
import { Loaded, Note, Page, Section } from '../components/page.tsx';
import { Age, Image, Quiet, State } from '../components/text.tsx';
import { nullIfMissing } from '../data/errors.ts';
import { mayChange } from '../data/permissions.ts';
import { usePagedList, usePoll } from '../data/poll.ts';
import { useName } from '../data/url-params.ts';
import { readDiagnosis } from '../data/why.ts';
import { createClusterTabs } from '../details/cluster.tsx';
import { Details } from '../details/details.tsx';
import type { DialogProps } from '../dialogs/dialog.ts';
import { DialogButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { History, OutsideChanges, Rollout } from './deployment-sections.tsx';

type Deployment = Schemas['Deployment'];

/** Few enough to keep the tabs in sight. */
const FIRST_REVISIONS = 5;

function useDeployment(name: string) {
  const { api } = useSession();
  const path = { id: name };
  const result = usePoll(['deployment', name], async (signal) => {
    const diagnosis = await readDiagnosis(api, 'deployment', name, signal);
    // Each read of a missing deployment would be in the audit trail.
    if (diagnosis === null) return { deployment: null, diagnosis };
    // Until a revision is applied, it only has a diagnosis.
    const deployment = await nullIfMissing(
      bodyOf(api.GET('/api/v1/deployments/{id}', { params: { path }, signal })),
    );
    return { deployment, diagnosis };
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
  const { me } = useSession();
  const { result, history } = useDeployment(name);
  const { deployment = null, diagnosis = null } = result.data ?? {};
  const canChange =
    deployment !== null && deployment.health !== 'Deleting' && mayChange(me, deployment);
  const applied = history.data?.find(({ revision }) => revision === deployment?.revision);
  const spec = applied ?? history.data?.[0];
  const specTab = {
    id: 'spec',
    label: 'Spec',
    content: spec && (
      <>
        {spec !== applied && <Note>This is the spec of revision {spec.revision}.</Note>}
        <pre role="region" aria-label={`Spec of revision ${spec.revision}`} tabIndex={0}>
          {JSON.stringify(spec.spec, null, 2)}
        </pre>
      </>
    ),
  };
  return (
    <Page
      title={name}
      state={deployment && <Summary of={deployment} />}
      actions={canChange && <Actions of={deployment} />}
    >
      <Loaded result={result}>
        {() =>
          deployment === null && diagnosis === null ? (
            <Note>This deployment does not exist, or you do not have access to it.</Note>
          ) : (
            <>
              {diagnosis && (
                <Section title="Status">
                  <div className="line">
                    <Explanation diagnosis={diagnosis} />
                  </div>
                </Section>
              )}
              {deployment && <Rollout of={deployment} applied={applied} />}
              {deployment && <OutsideChanges of={deployment} />}
              <History name={name} list={history} deployment={deployment} canChange={canChange} />
              {deployment && (history.data || history.error) && (
                <Details tabs={[...createClusterTabs({ kind: 'deployment', name }), specTab]} />
              )}
            </>
          )
        }
      </Loaded>
    </Page>
  );
}

function Summary({ of: it }: { readonly of: Deployment }) {
  return (
    <>
      <span>
        <b>
          <State of={it.health} />
        </b>{' '}
        for <Age at={it.healthSince} />
      </span>
      <Image name={it.image} />
      <Quiet>
        namespace {it.namespace}, {it.team === null ? `owner ${it.userId}` : `team ${it.team}`}
      </Quiet>
    </>
  );
}

function Actions({ of: { identifier, paused } }: { readonly of: Deployment }) {
  const button = (action: DialogProps<'deployment'>['action'], text: string) => (
    <DialogButton dialog={{ kind: 'deployment', name: identifier, action }}>{text}</DialogButton>
  );
  return (
    <>
      {button('rollback', 'Roll back…')}
      {button('restart', 'Restart…')}
      {button('scale', 'Scale…')}
      {paused ? button('resume', 'Resume…') : button('pause', 'Pause…')}
    </>
  );
}
