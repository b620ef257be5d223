/** Turns the API's next steps into commands that can be pasted into a shell. */
import type { Schemas } from '@windlass/api-client';

/** `context` is null unless the user has named one. */
export type Place = { readonly url: string; readonly context: string | null };

type Subject = Pick<Schemas['Diagnosis'], 'kind' | 'name' | 'scope' | 'next'>;
type Word = string | number | undefined;

export function commandLine({ context }: Place, ...words: readonly Word[]): string {
  const all = ['windlass', ...words, ...(context === null ? [] : ['--context', context])];
  return all
    .filter((word) => word !== undefined)
    .map(String)
    .map((word) => (/^[\w./:@=+-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`))
    .join(' ');
}

export function nextSteps(subject: Subject, place: Place): string[] {
  return subject.next.flatMap((step) => {
    if (step.action === 'runbook') return `${place.url.replace(/\/+$/, '')}${step.path ?? ''}`;
    const words = wordsOf(subject, step);
    return words === null ? [] : commandLine(place, ...words);
  });
}

/** Null for an action of a newer API. */
function wordsOf(
  { kind, name, scope }: Subject,
  step: Schemas['NextStep'],
): readonly Word[] | null {
  const isDatabase = kind === 'database';
  // A name alone means the deployment, if there are both.
  const owner = isDatabase ? `database/${name}` : name;
  switch (step.action) {
    case 'logs':
      return ['logs', owner, step.previous ? '--previous' : undefined];
    case 'events':
      return ['get', 'events', owner];
    case 'compare':
      return ['get', 'revision', name, step.revision];
    case 'rollback':
      return ['rollback', name, step.revision];
    case 'restart':
    case 'resume':
      return [isDatabase ? 'db' : undefined, step.action, name];
    case 'retry':
      return ['db', 'retry', step.id];
    case 'backups':
      return ['get', 'backups', name];
    case 'backup':
    case 'recreate':
      return ['db', step.action, name];
    case 'dead-letters':
      return ['get', 'dead-letters'];
    case 'replay':
    case 'drop':
      return [step.action, step.id];
    case 'locks':
      return ['get', 'lock-nodes', ...(scope === 'GLOBAL' ? ['--scope', scope] : [])];
    case 'streams':
      return ['get', 'streams', kind === 'stream' ? name : undefined];
    default:
      return null;
  }
}
