/** Writes commands that can be pasted into a shell: the API's next steps, and our own suggestions. */
import type { Schemas } from '@windlass/api-client';
import { type Command, type StepSubject, toCommand } from '@windlass/diagnosis';
import { splitIdentifier } from '@windlass/team-model';

/** `context` is null unless the user has named one. `namespace` is that of plain identifiers. */
export type Endpoint = {
  readonly url: string;
  readonly context: string | null;
  readonly namespace?: string | null;
  /** Commands name it instead of its namespace, which may be lent to another one by then. */
  readonly preview?: { readonly reference: string; readonly namespace: string };
};

type Step = Schemas['NextStep'];
/** An object stands for a deployment or database. Its `name` is the identifier. */
type Word = string | number | undefined | { readonly kind?: string; readonly name: string };

/** These commands take neither -n nor --preview. */
const commandsWithoutScope = ['login', 'status', 'takeover'];

export function commandLine(endpoint: Endpoint, ...words: readonly Word[]): string {
  let namespace: string | null = null;
  const args = words.flatMap((word) => {
    if (typeof word !== 'object') return word === undefined ? [] : String(word);
    const parts = splitIdentifier(word.name);
    namespace = parts.namespace ?? endpoint.namespace ?? null;
    return word.kind === undefined ? parts.name : `${word.kind}/${parts.name}`;
  });
  return formatCommand({ args, namespace }, endpoint);
}

function formatCommand(command: Command, endpoint: Endpoint): string {
  const context = endpoint.context === null ? [] : ['--context', endpoint.context];
  const words = ['windlass', ...command.args, ...listScopeOptions(command, endpoint), ...context];
  return words.map(quote).join(' ');
}

function listScopeOptions({ args: [verb = ''], namespace }: Command, { preview }: Endpoint) {
  if (commandsWithoutScope.includes(verb)) return [];
  const isInPreview =
    preview !== undefined && (namespace === null || namespace === preview.namespace);
  if (isInPreview) return ['--preview', preview.reference];
  return namespace === null ? [] : ['-n', namespace];
}

export function quote(word: string): string {
  return /^[\w./:@=+-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/**
 * One line for each step, so that it can be copied. The first starts with `next:`.
 *
 * @param subject the resource of the diagnosis that has these steps
 */
export function formatSteps(
  steps: readonly Step[] | undefined,
  endpoint: Endpoint,
  subject: StepSubject | null = null,
): string[] {
  return (steps ?? [])
    .flatMap((step) => formatStep(step, endpoint, subject) ?? [])
    .map((line, index) => `${index === 0 ? 'next:' : '     '} ${line}`);
}

/** Null for an action of a newer API. */
function formatStep(step: Step, endpoint: Endpoint, subject: StepSubject | null): string | null {
  if (step.action === 'runbook') return `${endpoint.url.replace(/\/+$/, '')}${step.path ?? ''}`;
  const command = toCommand(step, subject);
  if (command === null) return null;
  const role = step.requiredRole && `needs the role ${step.requiredRole}`;
  const remarks = [step.condition, role].filter((remark) => remark !== undefined);
  const comment = remarks.length === 0 ? '' : `  # ${remarks.join('; ')}`;
  return formatCommand(command, endpoint) + comment;
}
