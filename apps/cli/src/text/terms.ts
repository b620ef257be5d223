/** Rewrites an error of the API in the terms of the command that the user has typed. */
import { Failure } from '../failure.ts';
import { addContext } from './next-steps.ts';

/** The options and arguments of a command as its help shows them, such as `tail` → `--tail`. */
export type Terms = ReadonlyMap<string, string>;

/** The options or arguments that a field comes from, if their name is another one. */
const sources: Readonly<Record<string, readonly string[]>> = {
  tailLines: ['tail'],
  sinceSeconds: ['since'],
  reason: ['search'],
  target: ['name'],
  prefix: ['name'],
  identifier: ['name', 'as'],
  id: ['name', 'as'],
  name: ['new-name', 'name', 'namespace/name'],
  namespace: ['namespace/name'],
  'restore.backup': ['backup'],
  'restore.database': ['name'],
};

const phrases: readonly (readonly [RegExp, string])[] = [
  [/send "from": "(\w+)"/g, 'add --from $1'],
  [/together with pod$/g, 'together with --pod'],
  [/The header X-User-ID is missing or empty/g, 'No user is set'],
  [/The Authorization header has no bearer token/g, 'No token is set'],
  [/X-User-ID/g, 'The user name'],
  [/send a new X-Request-ID/g, 'run the command again'],
];

export function inTermsOfCommand(failure: Failure, terms: Terms, context: string | null): Failure {
  const reword = (text: string) =>
    addContext(
      phrases.reduce((result, [pattern, words]) => result.replaceAll(pattern, words), text),
      { context },
    );
  return new Failure(failure.code, reword(failure.message), {
    errors: failure.errors.map((each) => ({
      ...each,
      field: findTerm(each.field, terms),
      message: reword(each.message),
    })),
    notes: failure.notes.map(reword),
  });
}

/** Fields of the user's file, or of a Deployment to adopt, have no option. They keep their names. */
function findTerm(field: string, terms: Terms): string {
  if (field === 'header.x-user-id') return 'the user name';
  const name = field.replace(/^(?:query|path)\./, '');
  const [, parameter] = /^config(?:\.|\[")(.+?)(?:"\])?$/.exec(name) ?? [];
  if (parameter !== undefined && terms.has('config')) return `--config ${parameter}`;
  // `name` is the new database, also if the command has an argument with that name.
  const candidates = name === 'name' ? sources[name] : [name, ...(sources[name] ?? [])];
  const term = candidates?.map((each) => terms.get(each)).find((each) => each !== undefined);
  return term ?? (name === 'identifier' || name === 'id' ? 'the name' : name);
}
