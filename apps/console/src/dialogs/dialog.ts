import type { ApiClient, Schemas } from '@windlass/api-client';
import { required } from '@windlass/base';
import { createContext, use } from 'react';
import { useSession } from '../session/session.ts';

/** Identifies the dialog that a button opens. The dialog fetches its own data. */
export type Dialog =
  | {
      readonly kind: 'deployment';
      readonly name: string;
      readonly action: 'rollback' | 'restart' | 'scale' | 'pause' | 'resume';
      readonly revision?: number | undefined;
    }
  | { readonly kind: 'create-deployment' }
  | {
      readonly kind: 'edit-deployment';
      readonly name: string;
      readonly action: 'image' | 'env' | 'yaml' | 'delete';
    }
  | { readonly kind: 'run'; readonly name: string; readonly job?: string | undefined }
  | {
      readonly kind: 'secret';
      readonly action: 'set' | 'delete';
      readonly namespace: string;
      /** Null: a new one. */
      readonly secret: string | null;
    }
  | { readonly kind: 'compare'; readonly name: string; readonly revision: number }
  | {
      readonly kind: 'database';
      readonly name: string;
      readonly action:
        | 'scale'
        | 'resize'
        | 'grow'
        | 'restart'
        | 'backup'
        | 'schedule-backups'
        | 'halt'
        | 'resume'
        | 'recreate';
    }
  | { readonly kind: 'read-only-login'; readonly name: string; readonly turnsOn: boolean }
  | { readonly kind: 'create-database' }
  | { readonly kind: 'restore-database'; readonly name: string; readonly backup?: string }
  | { readonly kind: 'verify-database'; readonly name: string }
  | { readonly kind: 'schedule-verify'; readonly name: string }
  | { readonly kind: 'delete-database'; readonly name: string }
  | {
      readonly kind: 'operation';
      /** The name of the database. */
      readonly name: string;
      readonly action: 'retry' | 'cancel';
      readonly id: string;
    }
  | {
      readonly kind: 'close-preview';
      readonly preview: Readonly<Record<'id' | 'pool' | 'name' | 'namespace', string>>;
    }
  | { readonly kind: 'dead-letter'; readonly action: 'replay' | 'drop'; readonly id: string }
  | { readonly kind: 'dead-letters'; readonly letters: readonly Schemas['DeadLetter'][] }
  | {
      readonly kind: 'lock';
      readonly scope: Schemas['ForceRelease']['scope'];
      readonly lock: Schemas['Lock'];
    };

export type DialogProps<Kind extends Dialog['kind']> = Extract<Dialog, { readonly kind: Kind }>;

/** A deployment request or database operation, which a notification follows to its end. */
export type Follow = {
  readonly kind: 'request' | 'operation';
  readonly id: string;
  /** Of a request. Without it, the notification may report the result of a later change. */
  readonly revision?: number;
};

/** What a dialog reports after its change was accepted. */
export type Accepted = {
  /** Names the change, and stays true whatever the result is: `Restart checkout`. */
  readonly text: string;
  readonly follow?: Follow | readonly Follow[];
  /** The page to open. Default: that of the dialog's deployment or database. */
  readonly path?: string;
};

export type Dialogs = {
  /** @param api the client for the dialog's requests, and for following its change */
  readonly open: (dialog: Dialog, api: ApiClient) => void;
  readonly cancel: () => void;
  /** After a change: shows the affected page and a success message. */
  readonly finish: (result: string | Accepted) => Promise<void>;
};

export const DialogsContext = createContext<Dialogs | null>(null);

export function useDialogs(): Dialogs {
  return required(use(DialogsContext), 'a host for dialogs');
}

/** A dialog keeps the client of its page, and so its preview, whatever the page shows later. */
export function useOpenDialog(): (dialog: Dialog) => void {
  const { open } = useDialogs();
  const { api, globalApi } = useSession();
  return (dialog) => {
    // These forms offer other namespaces than the page's, and none of a pool.
    const choosesNamespace = ['create-deployment', 'create-database'].includes(dialog.kind);
    open(dialog, choosesNamespace ? globalApi : api);
  };
}
