/** Renders the open dialog outside of the rows and buttons, which a poll can remove. */
import { useQueryClient } from '@tanstack/react-query';
import type { ApiClient } from '@windlass/api-client';
import { raceDeadline } from '@windlass/base';
import { lazy, type ReactNode, Suspense, useEffect, useRef, useState } from 'react';
import { useLocation } from 'wouter';
import { ErrorBoundary } from '../components/error-boundary.tsx';
import { focusHeading } from '../components/page.tsx';
import { Time } from '../components/text.tsx';
import { describeError } from '../data/errors.ts';
import { useOutage } from '../data/outage.ts';
import { getPagePath } from '../data/steps.ts';
import { SessionContext, useSession } from '../session/session.ts';
import { type Accepted, type Dialog, type Dialogs, DialogsContext } from './dialog.ts';

const AnyDialog = lazy(() => import('./any-dialog.tsx'));
const Notifier = lazy(() => import('./notifier.tsx'));

/** One slow response must not keep the dialog of a finished change open. */
const REFRESH_WAIT_MS = 1_500;

export function DialogHost({ children }: { readonly children: ReactNode }) {
  const queryClient = useQueryClient();
  const [path, navigate] = useLocation();
  const [dialog, setDialog] = useState<Dialog | null>(null);
  const session = useSession();
  const [api, setApi] = useState(session.api);
  const [accepted, setAccepted] = useState<{ newest: Accepted; api: ApiClient } | null>(null);
  const opener = useRef<Element | null>(null);
  const [shownPath, setShownPath] = useState(path);

  if (path !== shownPath) {
    setShownPath(path);
    setDialog(null);
  }
  useEffect(() => {
    if (dialog !== null) return;
    if (opener.current instanceof HTMLElement && opener.current.isConnected) opener.current.focus();
    else focusHeading();
  }, [dialog]);

  const dialogs: Dialogs = {
    open: (next, nextApi) => {
      opener.current = document.activeElement;
      setApi(nextApi);
      setDialog(next);
    },
    cancel: () => setDialog(null),
    finish: async (given) => {
      const next: Accepted = typeof given === 'string' ? { text: given } : given;
      // While the dialog covers the lists, their rows may move.
      const refreshed = queryClient.invalidateQueries({ queryKey: ['poll'] });
      await raceDeadline(refreshed, REFRESH_WAIT_MS, () => null);
      opener.current = null;
      setDialog(null);
      setAccepted({ newest: next, api });
      const result = next.path ?? (dialog && getResultPath(dialog));
      if (result === path) scrollTo(0, 0);
      else if (result) navigate(result);
    },
  };
  return (
    <DialogsContext value={dialogs}>
      {dialog && (
        <ErrorBoundary>
          <Suspense>
            <SessionContext value={{ ...session, api }}>
              <AnyDialog dialog={dialog} />
            </SessionContext>
          </Suspense>
        </ErrorBoundary>
      )}
      {children}
      <div className="notices" role="status" aria-atomic={false}>
        <ErrorBoundary>
          <Suspense>{accepted && <Notifier {...accepted} />}</Suspense>
        </ErrorBoundary>
        <OutageNotice />
      </div>
    </DialogsContext>
  );
}

/** The page that shows the effect of the change. */
function getResultPath(dialog: Dialog): string | null {
  if (!('name' in dialog)) return null;
  return getPagePath({
    kind: dialog.kind === 'deployment' ? 'deployment' : 'database',
    name: dialog.name,
  });
}

function OutageNotice() {
  const outage = useOutage();
  if (outage === null) return null;
  return (
    <p className="outage" data-tone="warning">
      {describeError(outage.error)} Showing data from{' '}
      <Time at={new Date(outage.updatedAtMs).toISOString()} seconds />. Retrying…
    </p>
  );
}
