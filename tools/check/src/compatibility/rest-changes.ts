/** Decides which changes of the REST API need an entry in the changelog, and whether they have one. */

/** An item of `oasdiff changelog --format=json`. */
export type RestChange = {
  readonly id: string;
  /** 1: information, 2: warning, 3: error. */
  readonly level: number;
  /** Has names in backticks, such as: removed the request property `spec/earlier`. */
  readonly text: string;
  readonly operation?: string;
  readonly path?: string;
};

type Changelogs = { readonly before: string; readonly now: string };

/** oasdiff only informs of these, but a program may read what they remove. */
const removals = new Set([
  'response-optional-property-removed',
  'optional-response-header-removed',
]);

/** Clients must expect new values of these fields. */
const openFields = new Set(['code', 'action']);

/** Its first sentence says what breaks, and the rest what to do. */
const breakingEntry = /^- \*\*Breaking:\*\* (.+?)\. +\S/;

/** What oasdiff quotes, besides the names of fields and parameters. */
const notAName = /^(?:\d{3}|query|header|path|cookie|application\/.*)$/;

/** A message for each breaking change that no new entry of the changelog names. */
export function findUnannounced(changes: readonly RestChange[], changelogs: Changelogs): string[] {
  const announced = listAnnounced(changelogs);
  return changes.filter(isBreaking).flatMap(({ operation = '', path = '', text }) => {
    const route = `${operation} ${path}`;
    if ([route, ...listFields(text)].some((name) => announced.has(name))) return [];
    return `${route}: ${text}. Undo that, or add an entry to CHANGELOG.md that starts with "- **Breaking:**". Its first sentence must name the route or the field in backticks, and its second must give the upgrade step.`;
  });
}

function isBreaking({ id, level, text }: RestChange): boolean {
  if (id === 'response-property-enum-value-added')
    return !openFields.has(listFields(text).at(-1) ?? '');
  return level > 1 || removals.has(id);
}

/** An entry that the baseline already has is about an earlier change. */
function listAnnounced({ before, now }: Changelogs): ReadonlySet<string> {
  const known = new Set(before.split(/\r?\n/));
  const added = now.split(/\r?\n/).filter((line) => !known.has(line));
  return new Set(added.flatMap((line) => listQuoted(breakingEntry.exec(line)?.[1] ?? '')));
}

function listFields(text: string): string[] {
  const paths = listQuoted(text).filter((each) => !notAName.test(each));
  return paths.map((each) => each.slice(each.lastIndexOf('/') + 1));
}

function listQuoted(text: string): string[] {
  return text.split('`').filter((_part, index) => index % 2 === 1);
}
