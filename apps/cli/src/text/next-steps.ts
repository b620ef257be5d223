/** Turns the API's next steps into commands that can be pasted into a shell. */
import type { Schemas } from '@windlass/api-client';

/** `context` is null unless the user has named one. */
export type Endpoint = { readonly url: string; readonly context: string | null };

type Subject = Pick<Schemas['Diagnosis'], 'kind' | 'name' | 'scope' | 'next'>;
type Word = string | number | undefined;

export function commandLine({ context }: Endpoint, ...words: readonly Word[]): string {
  const all = ['windlass', ...words, ...(context === null ? [] : ['--context', context])];
  return all
    .filter((word) => word !== undefined)
    .map((word) => quote(String(word)))
    .join(' ');
}

function quote(word: string): string {
  return /^[\w./:@=+-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Adds --context to the commands in the API's messages, so that they run in the same region. */
export function addContext(text: string, { context }: Pick<Endpoint, 'context'>): string {
  if (context === null) return text;
  return text.replaceAll(/`(windlass [^`]+)`/g, (all, command: string) =>
    command.includes(' --context ') ? all : `\`${command} --context ${quote(context)}\``,
  );
}

export function nextSteps(subject: Subject, endpoint: Endpoint): string[] {
  return subject.next.flatMap((step) => {
    if (step.action === 'runbook') return `${endpoint.url.replace(/\/+$/, '')}${step.path ?? ''}`;
    const words = toCommandWords(subject, step);
    return words === null ? [] : commandLine(endpoint, ...words);
  });
}

/** Null for an action of a newer API. */
function toCommandWords(
  { kind, name, scope }: Subject,
  step: Schemas['NextStep'],
): readonly Word[] | null {
  const isDatabase = kind === 'database';
  // A name without a kind would select a deployment with the same name.
  const owner = isDatabase ? `database/${name}` : name;
  const inScope = scope === 'GLOBAL' ? ['--scope', scope] : [];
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
    case 'delete':
      return isDatabase ? ['db', 'delete', name, '--delete-data'] : ['delete', name];
    case 'lock':
      // As an argument, such a key would be read as an option.
      return ['get', 'locks', name.startsWith('-') ? `--prefix=${name}` : name, ...inScope];
    case 'locks':
      return ['get', 'lock-nodes', ...inScope];
    case 'streams':
      return ['get', 'streams', kind === 'stream' ? name : undefined];
    default:
      return null;
  }
}
