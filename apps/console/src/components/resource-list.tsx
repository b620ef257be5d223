/** The page that lists deployments or databases, with the filters that both have. */

import { Text } from '@mantine/core';
import type { ReactNode } from 'react';
import { capitalize } from '../data/format.ts';
import type { ListPage, Position } from '../data/list-range.ts';
import { useOverview } from '../data/overview.ts';
import { usePagedList } from '../data/poll.ts';
import { type Scope, useScope } from '../data/scope.ts';
import { useFilters, useParameter } from '../data/url-params.ts';
import { Breadcrumb } from './breadcrumb.tsx';
import { type Column, PagedTable } from './data-table.tsx';
import { Filters, SelectFilter, TextFilter } from './filters.tsx';
import { Empty, Page, Section } from './page.tsx';
import { PageLink } from './text.tsx';

type Kind = 'deployment' | 'database';

type Query<Health> = Position & { readonly health: Health[] } & {
  readonly [Name in 'search' | 'namespace' | 'team' | 'user']?: string;
};

/** Needed because the first rows may all be healthy, and a healthy database may lack backups. */
function Summary({ kind }: { readonly kind: Kind }) {
  const { data } = useOverview();
  const part = data?.parts.find(({ name }) => name === `${kind}s`);
  if (part?.state !== 'current' || part.counts['total'] === 0) return null;
  const hasProblems = data?.problems.some((problem) => problem.kind === kind);
  return (
    <>
      <Text c="dimmed">{part.summary}</Text>
      {hasProblems && <PageLink to="/">View issues</PageLink>}
    </>
  );
}

export function ResourceList<Item, Health extends string>(props: {
  readonly kind: Kind;
  /** Worst first. The first two can also be chosen together. */
  readonly healths: readonly Health[];
  readonly read: (query: Query<Health>, signal: AbortSignal) => Promise<ListPage<Item>>;
  readonly columns: readonly Column<Item>[];
  readonly getKey: (item: Item) => string;
  /** The first step, for the empty list. */
  readonly firstStep: ReactNode;
  readonly actions?: ReactNode;
}) {
  const { kind, healths, read, columns, getKey } = props;
  const [chosenScope] = useScope();
  // A link to one namespace, such as a preview's, takes precedence over the header's filter.
  const [linked] = useParameter('namespace');
  const scope: Scope = linked ? { namespace: linked } : chosenScope;
  const filters = { ...scope, ...useFilters('search', 'health', 'user') };
  const health = healths.filter((each) => filters.health?.split(',').includes(each.toLowerCase()));
  const list = usePagedList([`${kind}s`, filters], (position, signal) =>
    read({ ...filters, health, ...position }, signal),
  );
  const names = healths.map((each) => each.toLowerCase());
  const choices = [names.slice(0, 2).join(','), ...names];
  const options = Object.fromEntries(
    choices.map((each) => [each, capitalize(each.replace(',', ' or '))]),
  );
  const title = capitalize(`${kind}s`);
  if (
    list.data?.length === 0 &&
    !list.showMore &&
    !list.showEarlier &&
    Object.keys(filters).length === 0
  ) {
    return (
      <Page title={title}>
        <Section>
          <Empty title={`No ${kind}s yet`}>
            <Text c="dimmed">
              Create the first one{props.actions && ' here, or'} from your terminal.
            </Text>
            {props.actions}
            {props.firstStep}
          </Empty>
        </Section>
      </Page>
    );
  }
  // The summary and the forms follow the header's filter, so they would be about other namespaces.
  const header = linked
    ? { breadcrumb: <Breadcrumb list={`${kind}s`} namespace={linked} /> }
    : { state: <Summary kind={kind} />, actions: props.actions };
  return (
    <Page title={title} {...header}>
      <Section>
        <Filters>
          <TextFilter name="search" label="Name" />
          <TextFilter name="user" label="Owner (full ID)" />
          <SelectFilter name="health" label="Status" options={{ '': 'Any status', ...options }} />
        </Filters>
        <PagedTable
          fills="card"
          label={title}
          list={list}
          columns={columns}
          getKey={getKey}
          empty={`No ${kind}s match these filters${Object.keys(scope).length > 0 ? ` in ${scope.namespace ?? scope.team}` : ''}.`}
        />
      </Section>
    </Page>
  );
}
