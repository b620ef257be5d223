/** Renders the generated parts of reference pages. settings.ts puts them into the pages. */
import type { SourceTree } from './source-tree.ts';

/** A setting of an app, or a value of a chart. The cells are Markdown. */
export type Row = {
  readonly owner: string;
  readonly name: string;
  readonly cells: readonly string[];
  readonly description: string;
};

/** One table for the rows that several owners share, and one for the other rows of each owner. */
export function formatSections(columns: readonly string[], rows: readonly Row[]): string {
  const owners = [...new Set(rows.map(({ owner }) => owner))];
  const sections = new Map(owners.map((owner) => [owner, [columns]]));
  const common = [[...columns, 'in']];
  const groups = [...Map.groupBy(rows, (row) => row.name + row.description).values()];
  const shared = groups.filter((group) => group.length > 1).flat();
  const sharers = owners.filter((owner) => shared.some((row) => row.owner === owner));
  for (const group of groups) {
    const [first] = group;
    if (first === undefined) continue;
    const cells = first.cells.map((_, index) => mergeCells(group, index));
    const line = [first.name, ...cells, quoteCode(first.description)];
    const others = sharers.filter((owner) => !group.some((row) => row.owner === owner));
    const most = others.length === 0 ? 'all' : `all except ${others.join(', ')}`;
    if (group.length === 1) sections.get(first.owner)?.push(line);
    else common.push([...line, others.length + 2 < group.length ? most : listOwners(group)]);
  }
  return [['Common', common] as const, ...sections]
    .map(([title, lines]) => `## ${title}\n\n${formatTable(lines)}`)
    .join('\n\n');
}

/** Markdown would take examples and placeholders for links, attributes or HTML. */
function quoteCode(text: string): string {
  const code = /`.*?`|\[.*?\](?!\})|\{.*?\}|<\w+>[\w-]*/g;
  return text.replaceAll(code, (match) => `\`${match.replaceAll('`', '')}\``);
}

function listOwners(rows: readonly Row[]): string {
  return rows.map(({ owner }) => owner).join(', ');
}

/** The most frequent text, followed by the exceptions. */
function mergeCells(group: readonly Row[], index: number): string {
  return [...Map.groupBy(group, ({ cells }) => cells[index] ?? '')]
    .toSorted(([, left], [, right]) => right.length - left.length)
    .map(([text, rows], rank) =>
      rank === 0 && rows.length * 2 > group.length ? text : `${listOwners(rows)}: ${text}`,
    )
    .join('; ');
}

function formatTable([head = [], ...lines]: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...lines]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

/** The comment, indentation, key and value of an entry, and the lines of its list, if any. */
const yamlEntry = /^((?: *#.*\n)*)( *)([\w.-]+): ?(.*)(\n\2 {2}- .*(?:\n\2 {2}.*)*)?/gm;

/** The values in a chart's values.yaml, each with the comment above it. */
export function readValues(owner: string, yaml: string): readonly Row[] {
  const keys: string[] = [];
  return [...yaml.matchAll(yamlEntry)].flatMap((match) => {
    const [, comment = '', indent = '', key = '', value = '', list] = match;
    keys.splice(indent.length / 2, keys.length, key);
    const description = comment.replaceAll(/\s*^ *# */gm, ' ').trim();
    const fallback = list === undefined ? value && `\`${value}\`` : 'see values.yaml';
    if (fallback + description === '') return [];
    return { owner, name: `\`${keys.join('.')}\``, cells: [fallback], description };
  });
}

/** The tables and views of schema.prisma, each with its `///` comment and its columns. */
export function formatModels(tree: SourceTree): string {
  const schema = tree.get('libs/shared/postgres/prisma/schema.prisma') ?? '';
  const models = [...schema.matchAll(/^((?:\/{3}.*\n)*)(?:model|view) (\w+) \{([\s\S]*?)^\}/gm)];
  const lines = models.map(([, comment = '', model = '', body = '']) => {
    const columns = [...body.matchAll(/^ +(\w+) +(\w+)(?:.*@map\("(\w+))?/gm)]
      // A field whose type is a model is a relation.
      .filter((field) => !models.some((other) => other[2] === field[2]))
      .map((field) => `\`${field[3] ?? field[1]}\``);
    const table = /@@map\("(\w+)/.exec(body)?.[1] ?? model;
    return [`\`${table}\``, comment.replaceAll(/\n?\/{3}/g, '').trim(), columns.join(', ')];
  });
  return formatTable([['table', 'what a row is', 'columns'], ...lines]);
}
