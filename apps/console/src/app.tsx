/** The layout and the routes. What the overview doesn't need is loaded lazily. */

import { type ComponentType, lazy, Suspense } from 'react';
import { Route, Router, Switch, useLocation } from 'wouter';
import { ErrorBoundary } from './components/error-boundary.tsx';
import { Empty, Loading, Page, Section } from './components/page.tsx';
import { PreviewBoundary } from './components/preview-boundary.tsx';
import { Shell } from './components/shell.tsx';
import { PageLink } from './components/text.tsx';
import { consolePath } from './data/api-url.ts';
import { mayOpenPage } from './data/permissions.ts';
import { DialogHost } from './dialogs/host.tsx';
import { CliPage } from './pages/cli.tsx';
import { OverviewPage } from './pages/overview.tsx';
import { useSession } from './session/session.ts';

const pages: Readonly<Record<string, ComponentType>> = {
  '/': OverviewPage,
  '/cli': CliPage,
  '/deployments': lazy(() => import('./pages/deployments.tsx')),
  '/deployments/:name': lazy(() => import('./pages/deployment.tsx')),
  '/databases': lazy(() => import('./pages/databases.tsx')),
  '/databases/:name': lazy(() => import('./pages/database.tsx')),
  '/previews': lazy(() => import('./pages/previews.tsx')),
  '/secrets': lazy(() => import('./pages/secrets.tsx')),
  '/dead-letters': lazy(() => import('./pages/dead-letters.tsx')),
  '/locks': lazy(() => import('./pages/locks.tsx')),
  '/streams': lazy(() => import('./pages/streams.tsx')),
  '/audit': lazy(() => import('./pages/audit.tsx')),
};

export function App() {
  return (
    <Router base={consolePath}>
      <DialogHost>
        <Shell>
          <PreviewBoundary>
            <Routes />
          </PreviewBoundary>
        </Shell>
      </DialogHost>
    </Router>
  );
}

function NoAccess() {
  return (
    <Page title="Access denied">
      <Section>
        <Empty title="This page needs the global role viewer">
          <PageLink to="/">Go to the overview</PageLink>
        </Empty>
      </Section>
    </Page>
  );
}

function Routes() {
  const [path] = useLocation();
  const { me } = useSession();
  return (
    <ErrorBoundary key={path}>
      <Suspense fallback={<Loading />}>
        {/* Names never contain a percent sign, so this is an invalid encoding. */}
        <Switch location={path.includes('%') ? '/invalid' : path}>
          {Object.entries(pages).map(([pattern, Content]) => (
            <Route key={pattern} path={pattern}>
              {mayOpenPage(me, pattern) ? <Content /> : <NoAccess />}
            </Route>
          ))}
          <Route>
            <Page title="Page not found">
              <Section>
                <Empty title="There is no page at this address">
                  <PageLink to="/">Go to the overview</PageLink>
                </Empty>
              </Section>
            </Page>
          </Route>
        </Switch>
      </Suspense>
    </ErrorBoundary>
  );
}
