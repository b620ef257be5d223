/** Maps the API's resources and next steps to pages, runbooks and dialogs. */
import type { Schemas } from '@windlass/api-client';
import type { Dialog } from '../dialogs/dialog.ts';

type Subject = Pick<Schemas['Diagnosis'], 'name' | 'scope'> & { readonly kind: string };

export type Target =
  | { readonly kind: 'page'; readonly path: string }
  | { readonly kind: 'runbook'; readonly path: string }
  | { readonly kind: 'dialog'; readonly dialog: Dialog };

/** Null if it has no page. */
export function getPagePath({ kind, name, scope }: Subject): string | null {
  switch (kind) {
    case 'deployment':
    case 'database':
      return `/${kind}s/${encodeURIComponent(name)}`;
    case 'dead-letters':
      return '/dead-letters';
    case 'locks':
      return scope === 'GLOBAL' ? '/locks?scope=GLOBAL' : '/locks';
    case 'stream':
      return `/streams?application=${encodeURIComponent(name)}`;
    default:
      return null;
  }
}

export function getLockPath(key: string, scope: Subject['scope'] = 'REGIONAL'): string {
  return `/locks?${new URLSearchParams({ scope, prefix: key })}`;
}

const page = (path: string): Target => ({ kind: 'page', path });
const open = (dialog: Dialog): Target => ({ kind: 'dialog', dialog });

function toLogParameter({ revision, previous }: Schemas['NextStep']): string {
  if (revision !== undefined) return `&revision=${revision}`;
  return previous ? '&previous=true' : '';
}

/** Null if the console can only show the step's command, as for an action of a newer API. */
export function getStepTarget(diagnosis: Subject, step: Schemas['NextStep']): Target | null {
  // A button would hide the condition.
  if (step.condition !== undefined) return null;
  const subject: Subject = step.target ?? diagnosis;
  const { kind, name } = subject;
  const { action, revision, id, path } = step;
  switch (action) {
    case 'runbook':
      return path?.startsWith('/runbooks/') ? { kind: 'runbook', path } : null;
    case 'logs':
      return page(`${getPagePath(subject)}?tab=logs${toLogParameter(step)}`);
    case 'events':
    case 'backups':
      return page(`${getPagePath(subject)}?tab=${action}`);
    case 'run-logs':
      return page(`${getPagePath(subject)}?tab=logs&run=${encodeURIComponent(id ?? '')}`);
    case 'why':
      return page(getPagePath(subject) ?? '/');
    case 'run-job':
      return open({ kind: 'run', name, job: id });
    case 'delete':
      if (kind === 'database') return open({ kind: 'delete-database', name });
      return open({ kind: 'edit-deployment', name, action });
    case 'lock':
      return page(getLockPath(name, subject.scope));
    case 'dead-letters':
      return page('/dead-letters');
    case 'locks':
      return page(getPagePath({ ...subject, kind: 'locks' }) ?? '/locks');
    case 'streams':
      return page((kind === 'stream' && getPagePath(subject)) || '/streams');
    case 'compare':
      return revision === undefined ? null : open({ kind: 'compare', name, revision });
    case 'rollback':
      return open({ kind: 'deployment', name, action, revision });
    case 'restart':
    case 'resume':
      return open({ kind: kind === 'database' ? kind : 'deployment', name, action });
    case 'backup':
    case 'schedule-backups':
    case 'recreate':
      return open({ kind: 'database', name, action });
    case 'retry':
      return id === undefined ? null : open({ kind: 'operation', name, action, id });
    case 'replay':
    case 'drop':
      return id === undefined ? null : open({ kind: 'dead-letter', action, id });
    default:
      return null;
  }
}
