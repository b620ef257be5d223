/** Translates the field names in an API error to the options and arguments of the command. */
import { Failure } from '../failure.ts';
import { adviseOnRisk } from './risk.ts';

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

export function inTermsOfCommand(failure: Failure, terms: Terms): Failure {
  const { code, message, errors, notes, others } = failure;
  return new Failure(code, message, {
    errors: errors.map((each) => ({ ...each, field: findTerm(each.field, terms) })),
    notes: [...notes, ...adviseOnRisk(code, terms.has('acceptRisk'))],
    others: others.map((each) => inTermsOfCommand(each, terms)),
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
