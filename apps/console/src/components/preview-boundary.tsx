/**
 * Ties a page to the preview that was in its namespace when the page opened. The page and its
 * dialogs get a client that sends the preview's ID, so they can't reach a later preview there.
 */
import { Button } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { splitIdentifier } from '@windlass/team-model';
import { type ReactNode, useMemo, useState } from 'react';
import { useLocation } from 'wouter';
import { mayBeInPool } from '../data/permissions.ts';
import { usePreviews } from '../data/previews.ts';
import { useScope } from '../data/scope.ts';
import { useParameter } from '../data/url-params.ts';
import { SessionContext, useSession } from '../session/session.ts';
import { Empty, Loaded, Loading, Page, Section } from './page.tsx';
import { PageLink } from './text.tsx';

type Children = { readonly children: ReactNode };

export function PreviewBoundary({ children }: Children) {
  const { me } = useSession();
  const namespace = usePageNamespace();
  if (namespace === null || !mayBeInPool(me, namespace)) return children;
  return (
    <InPool key={namespace} namespace={namespace}>
      {children}
    </InPool>
  );
}

/** Null unless the page only shows the resources of one namespace. */
function usePageNamespace(): string | null {
  const [path] = useLocation();
  const [linked] = useParameter('namespace');
  const [{ namespace: chosen = null }] = useScope();
  const [, page = '', name] = path.split('/');
  // In a preview, every name includes its namespace.
  if (name) return splitIdentifier(name).namespace;
  if (['deployments', 'databases', 'secrets'].includes(page)) return linked || chosen;
  return ['', 'dead-letters'].includes(page) ? chosen : null;
}

function InPool({ namespace, children }: Children & { readonly namespace: string }) {
  const session = useSession();
  const [path] = useLocation();
  const previews = usePreviews();
  const current = previews.data?.find((each) => each.namespace === namespace && each.id !== null);
  const [first, setFirst] = useState<Schemas['Preview']>();
  if (first === undefined && current !== undefined) setFirst(current);
  const { connectToPreview, globalApi } = session;
  const id = first?.id;
  const api = useMemo(
    () => (id ? connectToPreview(id) : globalApi),
    [id, connectToPreview, globalApi],
  );

  if (previews.data === undefined) {
    // During an outage, the overview must still show what is down.
    if (previews.error !== null && path === '/') return children;
    return (
      <Loaded result={previews} fills="page">
        {() => null}
      </Loaded>
    );
  }
  const isClosing = current?.state === 'closing';
  if (first !== undefined && (current?.id !== id || isClosing)) {
    return <Closed of={first} showNamespace={isClosing ? null : () => setFirst(undefined)} />;
  }
  // The API only accepts the ID once the preview is open.
  if (current?.state === 'opening') return <Loading />;
  return (
    <SessionContext key={id} value={{ ...session, api }}>
      {children}
    </SessionContext>
  );
}

function Closed(props: {
  readonly of: Schemas['Preview'];
  readonly showNamespace: (() => void) | null;
}) {
  const { of, showNamespace } = props;
  return (
    <Page title="Preview closed">
      <Section>
        <Empty title={`The preview ${of.name} is closed`}>
          Its namespace {of.namespace} is emptied, and then used for other previews.
          {showNamespace && (
            <Button onClick={showNamespace}>Show the namespace as it is now</Button>
          )}
          <PageLink to="/previews">View all previews</PageLink>
        </Empty>
      </Section>
    </Page>
  );
}
