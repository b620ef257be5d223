/** Translates the field names in an API error to the options and arguments of the command. */
import { Failure } from '../failure.ts';
import type { CommonOptions } from '../io.ts';
import { addContext, type Endpoint } from './next-steps.ts';

/** The options and arguments of a command as its help shows them, such as `tail` → `--tail`. */
export type Terms = ReadonlyMap<string, string>;

/** The options or arguments that a field comes from, if they are named differently. */
const sources: Readonly<Record<string, readonly string[]>> = {
  tailLines: ['tail'],
  sinceSeconds: ['since'],
  reason: ['search'],
  target: ['name'],
  prefix: ['name'],
  identifier: ['name', 'as'],
  id: ['name', 'as'],
  name: ['new-name', 'name'],
  'restore.backup': ['backup'],
  'restore.database': ['name'],
  'restore.time': ['time'],
  'restore.store': ['store'],
  'restore.archive': ['archive'],
};

export function inTermsOfCommand(failure: Failure, terms: Terms, options: CommonOptions): Failure {
  const endpoint = { context: options.context ?? null, namespace: options.namespace ?? null };
  return rewordFailure(failure, endpoint, terms);
}

/** Adds the endpoint's options to the suggested commands. Without `terms`, fields keep their names. */
export function rewordFailure(
  failure: Failure,
  endpoint: Omit<Endpoint, 'url'>,
  terms?: Terms,
): Failure {
  const reword = (text: string) => addContext(text, endpoint);
  return new Failure(failure.code, reword(failure.message), {
    errors: failure.errors.map((each) => ({
      ...each,
      field: terms === undefined ? each.field : findTerm(each.field, terms),
      message: reword(each.message),
    })),
    notes: failure.notes.map(reword),
    others: failure.others.map((each) => rewordFailure(each, endpoint, terms)),
  });
}

/** Fields of the user's file, or of a Deployment to adopt, have no option. They keep their names. */
function findTerm(field: string, terms: Terms): string {
  if (field === 'header') return 'the token and the other headers';
  if (field === 'header.x-user-id') return 'the user ID';
  const name = field.replace(/^(?:query|path)\./, '');
  const [, parameter] = /^config(?:\.|\[")(.+?)(?:"\])?$/.exec(name) ?? [];
  if (parameter !== undefined && terms.has('config')) return `--config ${parameter}`;
  // `name` is the new database, even if the command has an argument with that name.
  const candidates = name === 'name' ? sources[name] : [name, ...(sources[name] ?? [])];
  const term = candidates?.map((each) => terms.get(each)).find((each) => each !== undefined);
  return term ?? (name === 'identifier' || name === 'id' ? 'the name' : name);
}
