/** What every page gets once the user is known. */
import type { ApiClient, Schemas } from '@windlass/api-client';
import { required } from '@windlass/base';
import { createContext, use } from 'react';

export type Session = {
  /** On a preview's page and in its dialogs, it only reaches that preview: preview-boundary.tsx. */
  readonly api: ApiClient;
  /** For requests that don't depend on the page. */
  readonly globalApi: ApiClient;
  /** Returns a client that sends this ID with every request. */
  readonly connectToPreview: (id: string) => ApiClient;
  /** Refetched periodically, because `jobs` can change. */
  readonly me: Schemas['Me'];
  /** The name of this region; null if it has none. */
  readonly region: string | null;
  readonly otherRegions: readonly { readonly name: string; readonly url: string }[];
  readonly isExpired: boolean;
  /** Null behind a proxy. */
  readonly signOut: (() => void) | null;
};

export const SessionContext = createContext<Session | null>(null);

export function useSession(): Session {
  return required(use(SessionContext), 'a session');
}
