/** The building blocks of all pages. */

import { Card, Group, Skeleton, Stack, Text, Title, VisuallyHidden } from '@mantine/core';
import { ApiProblem } from '@windlass/api-client';
import { Fragment, type ReactNode, useEffect } from 'react';
import { describeError, hasStatus, isRejection } from '../data/errors.ts';
import type { QueryResult } from '../data/poll.ts';
import { useSession } from '../session/session.ts';
import { OwnRole, PageNamespace } from './role.tsx';
import { StepCommands } from './step-commands.tsx';
import { RunbookLink } from './text.tsx';

type Children = { readonly children: ReactNode };

export function focusHeading(): void {
  document.querySelector('h1')?.focus({ preventScroll: true });
}

export function Page(props: {
  readonly title: string;
  /** Default: the title. */
  readonly heading?: string | undefined;
  /** Shown above the heading. */
  readonly breadcrumb?: ReactNode;
  /** Shown after the heading. */
  readonly state?: ReactNode;
  /** If the page shows only one. The user's role in it decides which actions are disabled. */
  readonly namespace?: string | null | undefined;
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}) {
  const { title, heading = title, breadcrumb, state, namespace = null, actions, children } = props;
  const { region } = useSession();
  useEffect(() => {
    document.title = [title, region, 'Windlass'].filter(Boolean).join(' · ');
  }, [title, region]);
  // As if the browser had loaded a new page. The next Tab leads into its content.
  useEffect(() => {
    // After Back, a list whose data is still there has already focused the row that was left.
    if (document.activeElement?.closest('main')) return;
    scrollTo(0, 0);
    focusHeading();
  }, []);
  return (
    <PageNamespace value={namespace}>
      {breadcrumb && (
        <Text className="breadcrumb" c="dimmed" fz={13}>
          {breadcrumb}
        </Text>
      )}
      <Group justify="space-between" gap="sm" mb="md">
        <Group gap="0 0.75rem" miw={0}>
          <Title tabIndex={-1}>{heading}</Title>
          {state}
          <OwnRole namespace={namespace} />
        </Group>
        {actions && (
          <Group className="actions" gap="sm">
            {actions}
          </Group>
        )}
      </Group>
      {children}
    </PageNamespace>
  );
}

/** A card. Without a title, the page's own title names its content. */
export function Section(
  props: Children & {
    readonly title?: string;
    readonly actions?: ReactNode;
    readonly order?: 2 | 3;
  },
) {
  const { title, actions, order = 2, children } = props;
  return (
    <Card component="section">
      {title && (
        <Group justify="space-between" gap="sm" mb="sm">
          <Title order={order}>{title}</Title>
          {actions}
        </Group>
      )}
      {children}
    </Card>
  );
}

/** Cards in a wide and a narrow column. On a phone, they are below each other. */
export function Columns({ aside, children }: Children & { readonly aside: ReactNode }) {
  return (
    <div className="columns">
      <Stack>{children}</Stack>
      <Stack>{aside}</Stack>
    </div>
  );
}

/** Labels with their values. Empty values are left out. */
export function Facts({ of }: { readonly of: Readonly<Record<string, ReactNode>> }) {
  const facts = Object.entries(of).filter(([, value]) => Boolean(value) || value === 0);
  return (
    <dl className="facts">
      {facts.map(([label, value]) => (
        <Fragment key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </Fragment>
      ))}
    </dl>
  );
}

/** What a page or card shows when there is nothing yet: what is missing, and the next step. */
export function Empty({ title, children }: Partial<Children> & { readonly title: string }) {
  return (
    <Stack align="center" ta="center" gap={12} py="xl" mx="auto" maw="36rem" c="dimmed">
      <Text fz={16} fw={600} c="var(--mantine-color-text)" mb={-4}>
        {title}
      </Text>
      {children}
    </Stack>
  );
}

export function Loading() {
  return (
    <Stack gap={12} py="sm">
      <VisuallyHidden>Loading…</VisuallyHidden>
      {['60%', '100%', '80%'].map((width) => (
        <Skeleton key={width} h={16} w={width} animate={false} />
      ))}
    </Stack>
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

/** Goes above data that failed to refresh. Show its state in grey, never as healthy. */
export function Outdated({ children }: Children) {
  return (
    <Card data-tone="warning" bg="var(--tone-tint)" c="var(--tone-text)" py={12}>
      <div>
        <b>This is the last known state.</b> {children}
      </div>
    </Card>
  );
}

/** Renders the data, a loading state or an error message. */
export function Loaded<Data>(props: {
  readonly result: QueryResult<Data>;
  /** The result is from `useOnce`, so it isn't retried. */
  readonly once?: boolean;
  /** The data is all that the page shows: directly, or in its only card. */
  readonly fills?: 'page' | 'card' | undefined;
  readonly children: (data: Data) => ReactNode;
}) {
  const { data, error } = props.result;
  if (data !== undefined) return props.children(data);
  if (error === null) return <Loading />;
  const isRetried = !props.once && !isRejection(error) && !hasStatus(error, 401);
  const steps = error instanceof ApiProblem && <StepCommands steps={error.next} />;
  if (!props.fills) {
    return (
      <>
        <Failure>{describeError(error) + (isRetried ? ' Retrying…' : '')}</Failure>
        {steps}
      </>
    );
  }
  const failure = (
    <div role="alert">
      <Empty title="This page could not be loaded">
        <div data-tone="critical">{describeError(error)}</div>
        {steps}
        {isRetried && 'Retrying every few seconds. You do not need to reload.'}
        {isRetried && <RunbookLink path="/runbooks">View the runbooks</RunbookLink>}
      </Empty>
    </div>
  );
  return props.fills === 'page' ? <Section>{failure}</Section> : failure;
}
