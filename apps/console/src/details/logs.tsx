/** Each read of a log is in the audit trail, so only a click reads one. */
import { Button, Checkbox } from '@mantine/core';
import type { LogEvent } from '@windlass/api-client';
import { useEffect, useLayoutEffect, useRef, useState } from 'react';
import { CheckFilter, Filters } from '../components/filters.tsx';
import { Loaded, Note } from '../components/page.tsx';
import { describeError } from '../data/errors.ts';
import { useOnce } from '../data/poll.ts';
import { useFilters } from '../data/url-params.ts';
import { useSession } from '../session/session.ts';
import type { Subject } from './details.tsx';

/** A followed log drops older lines, so that the page stays fast. */
const FOLLOWED_LINES_MAX = 2_000;
/** A busy pod writes more lines than the page could render one by one. */
const RENDER_INTERVAL_MS = 200;

type LogProps = Subject & { readonly allPods: boolean; readonly previous: boolean };

export function Logs(subject: Subject) {
  const filters = useFilters('allPods', 'previous');
  const [isFollowChecked, setFollowChecked] = useState(false);
  const [round, setRound] = useState(0);
  const log = {
    ...subject,
    allPods: filters.allPods === 'true',
    previous: filters.previous === 'true',
  };
  const follows = isFollowChecked && !log.previous;
  return (
    <>
      <Filters>
        <CheckFilter name="allPods" label="All pods" />
        <CheckFilter name="previous" label="Before the last restart" />
        <Checkbox
          label="Follow"
          py={6}
          mr="sm"
          checked={follows}
          disabled={log.previous}
          onChange={({ target }) => setFollowChecked(target.checked)}
        />
        <Button onClick={() => setRound(round + 1)}>Refresh</Button>
      </Filters>
      {follows ? (
        <FollowedLog key={`${round} ${log.allPods}`} {...log} />
      ) : (
        <Log {...log} round={round} />
      )}
    </>
  );
}

function Log({ kind, name, allPods, previous, round }: LogProps & { readonly round: number }) {
  const { api } = useSession();
  const result = useOnce([kind, name, 'logs', allPods, previous, round], async (signal) => {
    const params = { path: { id: name }, query: { allPods, previous } };
    const init = { params, signal, parseAs: 'text' } as const;
    const { data = '', response } = await api.GET(`/api/v1/${kind}s/{id}/logs`, init);
    return { text: data, pods: response.headers.get('x-pod')?.replaceAll(',', ', ') };
  });
  return (
    <Loaded once result={result}>
      {({ text, pods }) => (
        <>
          <Note>
            {text === '' ? 'The log is empty' : 'Most recent lines'}
            {pods && `: ${pods}`}
          </Note>
          <LogText text={text} />
        </>
      )}
    </Loaded>
  );
}

function FollowedLog({ kind, name, allPods }: LogProps) {
  const { api } = useSession();
  const [text, setText] = useState('');
  const [status, setStatus] = useState('Connecting…');
  useEffect(() => {
    const stop = new AbortController();
    const lines: string[] = [];
    const take = (event: LogEvent) => {
      if (event.kind === 'ready') setStatus(`Following ${event.pods.join(', ')}`);
      else if (event.kind === 'end') setStatus(event.message);
      else lines.push(event.kind === 'line' ? event.text : `${event.pod}: ${event.message}`);
    };
    const follow = async () => {
      const owner = kind === 'database' ? { database: name } : { deployment: name };
      for await (const event of api.followLogs(owner, { allPods, signal: stop.signal }))
        take(event);
    };
    follow().catch((error: Error) => setStatus(describeError(error)));
    const timer = setInterval(() => {
      lines.splice(0, lines.length - FOLLOWED_LINES_MAX);
      setText(lines.join('\n'));
    }, RENDER_INTERVAL_MS);
    return () => {
      stop.abort();
      clearInterval(timer);
    };
  }, [api, kind, name, allPods]);
  return (
    <>
      <Note>{status}</Note>
      <LogText text={text} />
    </>
  );
}

/** Shows the end, unless the user has scrolled up. */
function LogText({ text }: { readonly text: string }) {
  const element = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  useLayoutEffect(() => {
    if (isAtEnd.current) element.current?.scrollTo(0, element.current.scrollHeight);
  }, [text]);
  // The last lines before a crash must be visible without scrolling.
  useEffect(() => {
    element.current?.scrollIntoView({ block: 'nearest' });
  }, []);
  return (
    <pre
      ref={element}
      role="region"
      aria-label="Log"
      tabIndex={0}
      onScroll={({ currentTarget: { scrollTop, clientHeight, scrollHeight } }) => {
        isAtEnd.current = scrollTop + clientHeight >= scrollHeight - 1;
      }}
    >
      {text}
    </pre>
  );
}
