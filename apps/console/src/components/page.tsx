/** The building blocks of all pages. */
import { Group, Title } from '@mantine/core';
import { type ReactNode, useEffect } from 'react';
import { describeError, hasStatus, isRejection } from '../data/errors.ts';
import type { QueryResult } from '../data/poll.ts';
import { useSession } from '../session/session.ts';

type Children = { readonly children: ReactNode };

export function focusHeading(): void {
  document.querySelector('h1')?.focus({ preventScroll: true });
}

export function Page(props: {
  readonly title: string;
  /** Default: the title. */
  readonly heading?: string | undefined;
  /** Shown after the heading. */
  readonly state?: ReactNode;
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}) {
  const { title, heading = title, state, actions, children } = props;
  const { region } = useSession();
  useEffect(() => {
    document.title = [title, region, 'Windlass'].filter(Boolean).join(' · ');
  }, [title, region]);
  // As if the browser had loaded a new page. The next Tab leads into its content.
  useEffect(() => {
    scrollTo(0, 0);
    focusHeading();
  }, []);
  return (
    <>
      <Group justify="space-between" gap="sm" mb="sm">
        <Group align="baseline" gap="0 1rem" miw={0}>
          <Title tabIndex={-1}>{heading}</Title>
          {state}
        </Group>
        {actions && (
          <Group className="actions" gap="sm">
            {actions}
          </Group>
        )}
      </Group>
      {children}
    </>
  );
}

export function Section(props: Children & { readonly title: string; readonly order?: 2 | 3 }) {
  return (
    <section className="section">
      <Title order={props.order ?? 2}>{props.title}</Title>
      <div>{props.children}</div>
    </section>
  );
}

export function Note({ children }: Children) {
  return (
    <div className="line prose" data-tone="quiet">
      {children}
    </div>
  );
}

export function Failure({ children }: Children) {
  return (
    <div className="line prose" role="alert" data-tone="critical">
      {children}
    </div>
  );
}

/** Renders the data, a loading state or an error message. */
export function Loaded<Data>(props: {
  readonly result: QueryResult<Data>;
  /** The result is from `useOnce`, so it isn't retried. */
  readonly once?: boolean;
  readonly children: (data: Data) => ReactNode;
}) {
  const { data, error } = props.result;
  if (data !== undefined) return props.children(data);
  if (error === null) return <Note>Loading…</Note>;
  return (
    <Failure>
      {describeError(error)}
      {!props.once && !isRejection(error) && !hasStatus(error, 401) && ' Retrying…'}
    </Failure>
  );
}
