/** Turns the API's next steps into commands that can be pasted into a shell. */
import type { Schemas } from '@windlass/api-client';
import { splitIdentifier } from '@windlass/base';

/** `context` is null unless the user has named one. `namespace` is that of plain identifiers. */
export type Endpoint = {
  readonly url: string;
  readonly context: string | null;
  readonly namespace?: string | null;
  /** Commands name it instead of its namespace, which may be lent to another one by then. */
  readonly preview?: { readonly reference: string; readonly namespace: string };
};

type Subject = Pick<Schemas['Diagnosis'], 'kind' | 'name' | 'scope' | 'next' | 'dependency'>;
/** An object stands for a deployment or database. Its `name` is the identifier. */
type Word = string | number | undefined | { readonly kind?: string; readonly name: string };

export function commandLine(endpoint: Endpoint, ...words: readonly Word[]): string {
  let namespace: string | null = null;
  const texts = words.flatMap((word) => {
    if (typeof word !== 'object') return word === undefined ? [] : String(word);
    const parts = splitIdentifier(word.name);
    namespace = parts.namespace ?? endpoint.namespace ?? null;
    return word.kind === undefined ? parts.name : `${word.kind}/${parts.name}`;
  });
  return addOptions(['windlass', ...texts].map(quote).join(' '), { ...endpoint, namespace });
}

function addOptions(command: string, endpoint: Omit<Endpoint, 'url'>): string {
  const { context } = endpoint;
  const c =
    context === null || command.includes(' --context ') ? '' : ` --context ${quote(context)}`;
  return addScope(command, endpoint) + c;
}

/** Adds -n or --preview. */
function addScope(command: string, { namespace = null, preview }: Omit<Endpoint, 'url'>): string {
  const takesNoScope = /^windlass (?:login|takeover|preview|get previews)\b/.test(command);
  if (takesNoScope || command.includes(' --preview ')) return command;
  const option = / (?:-n|--namespace) (\S+)/;
  const [, written] = option.exec(command) ?? [];
  const meant = written ?? namespace;
  const isInPreview = preview !== undefined && (meant === null || meant === preview.namespace);
  if (isInPreview) return `${command.replace(option, '')} --preview ${preview.reference}`;
  if (written !== undefined || namespace === null) return command;
  return `${command} -n ${quote(namespace)}`;
}

export function quote(word: string): string {
  return /^[\w./:@=+-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Adds -n or --preview, and --context, to the commands in the API's messages. */
export function addContext(text: string, endpoint: Omit<Endpoint, 'url'>): string {
  return text.replaceAll(/`(windlass [^`]+)`/g, (_, command: string) => {
    const isRegional = /^windlass (?:status|apply)\b/.test(command);
    return `\`${addOptions(command, isRegional ? { ...endpoint, namespace: null } : endpoint)}\``;
  });
}

export function nextSteps(subject: Subject, endpoint: Endpoint): string[] {
  return subject.next.flatMap((step) => {
    if (step.action === 'runbook') return `${endpoint.url.replace(/\/+$/, '')}${step.path ?? ''}`;
    if (step.action === 'database') return explainDependency(subject, endpoint);
    const words = toCommandWords(subject, step);
    if (words === null) return [];
    const comment = step.requiredRole ? `  # needs the role ${step.requiredRole}` : '';
    return commandLine(endpoint, ...words) + comment;
  });
}

function explainDependency({ dependency }: Subject, endpoint: Endpoint): string[] {
  if (dependency === undefined) return [];
  const { name, namespace } = dependency;
  return [commandLine({ ...endpoint, namespace }, 'why', { kind: 'database', name })];
}

/** Null for an action of a newer API. */
function toCommandWords(
  { kind, name, scope }: Subject,
  step: Schemas['NextStep'],
): readonly Word[] | null {
  const isDatabase = kind === 'database';
  // A name without a kind would select a deployment with the same name.
  const owner = isDatabase ? { kind, name } : { name };
  const inScope = scope === 'GLOBAL' ? ['--scope', scope] : [];
  switch (step.action) {
    case 'logs':
      if (step.revision !== undefined) return ['logs', owner, '--revision', step.revision];
      return ['logs', owner, step.previous ? '--previous' : undefined];
    case 'run-logs':
      return ['logs', owner, '--run', step.id];
    case 'run-job':
      return ['run', owner, '--job', step.id];
    case 'events':
      return ['get', 'events', owner];
    case 'compare':
      return ['get', 'revision', { name }, step.revision];
    case 'rollback':
      return ['rollback', { name }, step.revision];
    case 'restart':
    case 'resume':
      return [isDatabase ? 'db' : undefined, step.action, { name }];
    case 'retry':
      return ['db', 'retry', step.id];
    case 'backups':
      return ['get', 'backups', { name }];
    case 'backup':
    case 'recreate':
      return ['db', step.action, { name }];
    case 'schedule-backups':
      return ['db', step.action, { name }, '--backup-schedule', '0 3 * * *'];
    case 'dead-letters':
      return ['get', 'dead-letters'];
    case 'replay':
    case 'drop':
      return [step.action, step.id];
    case 'delete':
      return isDatabase ? ['db', 'delete', { name }, '--delete-data'] : ['delete', { name }];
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
