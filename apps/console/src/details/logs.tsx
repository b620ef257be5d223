/** The Logs tab. The URL says which log it shows. */
import { Button, Checkbox, NativeSelect } from '@mantine/core';
import { bodyOf, type FollowLogsOptions } from '@windlass/api-client';
import { formatNumber } from '@windlass/base';
import { type ReactNode, useEffect, useMemo, useState } from 'react';
import { Chip } from '../components/state.tsx';
import { usePoll } from '../data/poll.ts';
import { useFilters, useParameter } from '../data/url-params.ts';
import { LogFollower, TAIL_LINES_MAX } from '../logs/follow.ts';
import { Viewer } from '../logs/viewer.tsx';
import { useSession } from '../session/session.ts';
import type { Subject } from './details.tsx';
import { RunResult } from './jobs.tsx';

const TAIL_LINES_DEFAULT = 1_000;
/** A busy pod writes more lines than the page could render one by one. */
const RENDER_INTERVAL_MS = 100;
/** No pod can have this name. */
const ALL_PODS = '*';

export function Logs({ kind, name }: Subject) {
  const [run, setRun] = useParameter('run');
  const [revision, setRevision] = useParameter('revision');
  if (run) {
    return (
      <RunLog name={name} run={run}>
        <Button onClick={() => setRun('')}>Show the deployment's log</Button>
      </RunLog>
    );
  }
  if (revision) {
    return (
      <SavedLog name={name} revision={Number(revision)}>
        <Button onClick={() => setRevision('')}>Show the current log</Button>
      </SavedLog>
    );
  }
  return <PodLogs kind={kind} name={name} />;
}

type LogProps = { readonly name: string; readonly children?: ReactNode };

export function RunLog({ name, run, children }: LogProps & { readonly run: string }) {
  const { api } = useSession();
  const log = useMemo(() => new LogFollower(api, { deployment: name }, { run }), [api, name, run]);
  useFollowing(log);
  return (
    <Viewer log={log} name={run}>
      <span>
        Run <Chip>{run}</Chip>
      </span>
      <RunResult name={name} run={run} />
      {children}
    </Viewer>
  );
}

/** The last lines of a revision that has degraded. */
function SavedLog({ name, revision, children }: LogProps & { readonly revision: number }) {
  const { api } = useSession();
  const log = useMemo(
    () => new LogFollower(api, { deployment: name }, { revision }),
    [api, name, revision],
  );
  useFollowing(log);
  return (
    <Viewer log={log} name={name}>
      <span>Revision {revision}</span>
      {children}
    </Viewer>
  );
}

function PodLogs({ kind, name }: Subject) {
  const { api } = useSession();
  const { data } = usePoll([kind, name, 'pods'], (signal) =>
    bodyOf(api.GET(`/api/v1/${kind}s/{id}/pods`, { params: { path: { id: name } }, signal })),
  );
  const { pod, container, previous, lines } = useFilters('pod', 'container', 'previous', 'lines');
  const tailLines = Number(lines) || TAIL_LINES_DEFAULT;
  const log = useMemo(() => {
    const query: FollowLogsOptions = {
      ...(pod === ALL_PODS ? { allPods: true } : pod && { pod }),
      ...(container && { container }),
      previous: previous === 'true',
      tailLines,
    };
    const owner = kind === 'database' ? { database: name } : { deployment: name };
    return new LogFollower(api, owner, query);
  }, [api, kind, name, pod, container, previous, tailLines]);
  useFollowing(log);
  useEffect(() => data && log.observePods(data.items), [log, data]);
  const [, setPrevious] = useParameter('previous');

  const pods = data?.items ?? [];
  const containers = pods
    .filter((each) => !pod || pod === ALL_PODS || each.name === pod)
    .flatMap((each) => [...each.containers.map((it) => it.name), ...(each.initContainers ?? [])]);
  const podLabels = pods.map(
    (it) => [it.name, it.ready ? it.name : `${it.name} (${it.reason ?? 'not ready'})`] as const,
  );
  const counts = [100, TAIL_LINES_DEFAULT, 10_000, TAIL_LINES_MAX];
  return (
    <Viewer log={log} name={name}>
      <Choice
        name="pod"
        label="Pod"
        widthRem={23}
        value={pod ?? log.source?.pods[0]}
        options={[[ALL_PODS, 'All pods'], ...podLabels]}
      />
      <Choice
        name="container"
        label="Container"
        widthRem={9}
        value={container ?? log.source?.container}
        options={containers.map((it) => [it, it])}
      />
      <Choice
        name="lines"
        label="Number of lines"
        widthRem={10}
        value={`${tailLines}`}
        options={counts.map((it) => [`${it}`, `${formatNumber(it)} lines`])}
      />
      <Checkbox
        label="Previous"
        aria-label="Previous container"
        title="The log before the last restart"
        checked={previous === 'true'}
        onChange={({ target }) => setPrevious(target.checked ? 'true' : '')}
      />
    </Viewer>
  );
}

/** Reads the log while the tab is open, and renders when something has changed. */
function useFollowing(log: LogFollower): void {
  const [, setVersion] = useState('');
  useEffect(() => {
    log.start();
    // oxlint-disable-next-line react/set-state-in-effect -- a new log can reach the old one's version
    setVersion('');
    const render = () =>
      setVersion([log.state, log.message, log.source?.pods, log.buffer.end.row].join());
    const timer = setInterval(render, RENDER_INTERVAL_MS);
    return () => {
      clearInterval(timer);
      log.stop();
    };
  }, [log]);
}

function Choice(props: {
  readonly name: string;
  readonly label: string;
  readonly widthRem: number;
  readonly value: string | undefined;
  readonly options: readonly (readonly [value: string, label: string])[];
}) {
  const { name, label, widthRem, value = '' } = props;
  const [, choose] = useParameter(name);
  const options = new Map(props.options);
  // The chosen pod may be gone, or not known yet.
  if (!options.has(value)) options.set(value, value || label);
  return (
    <NativeSelect
      aria-label={label}
      title={label}
      w={{ base: name === 'pod' ? '100%' : 'calc(50% - 0.25rem)', sm: `${widthRem}rem` }}
      value={value}
      data={[...options].map(([each, text]) => ({ value: each, label: text }))}
      onChange={({ target }) => choose(target.value)}
    />
  );
}
