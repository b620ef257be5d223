/**
 * Checks that the documentation of an app's settings matches config.ts. READMEs of apps and charts
 * contain a table of the settings between two marks, and the schema of the chart contains the same
 * settings. For charts, see chart-settings.ts.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { type AnySettings, formatSettingsTable, type SettingsDefinition } from '@windlass/config';
import { getKind, Kind } from './boundaries/import-rules.ts';
import { chartTable, updateSchema } from './chart-settings.ts';
import { type Finding, sortFindings } from './finding.ts';
import { parseJson } from './json.ts';
import type { SourceTree } from './source-tree.ts';
import { type Project, readWorkspace } from './workspace.ts';

type Definition = SettingsDefinition<AnySettings>;

const openingMark = '<!-- settings -->';
const closingMark = '<!-- /settings -->';

/**
 * Checks each app, and its chart if there is one. The single pod has the settings of four apps, and
 * refers to their tables, so only the schema of its chart is checked. With `write`, it updates the
 * files instead.
 */
export async function checkSettings(
  root: string,
  tree: SourceTree,
  write: boolean,
): Promise<readonly Finding[]> {
  const { projects } = readWorkspace(tree);
  // The command line has options instead of settings. Its own test checks docs/cli.md.
  // The console's settings are those of the API.
  const apps = projects.filter(
    (each) => getKind(each) === Kind.App && !['apps/cli', 'apps/console'].includes(each.folder),
  );
  if (apps.length === 0) {
    return [{ path: 'apps', line: null, message: 'no apps found: nothing was checked' }];
  }
  const findings: Finding[] = [];
  for (const app of apps) findings.push(...(await appFindings(root, app, write)));
  for (const pod of projects.filter((project) => getKind(project) === Kind.SinglePod)) {
    const definition = await loadDefinition(root, pod);
    if (definition === null) findings.push(undefinedSettings(pod));
    else findings.push(...schemaFindings(root, chartFolder(pod), definition, write));
  }
  return sortFindings(findings);
}

async function appFindings(
  root: string,
  app: Project,
  write: boolean,
): Promise<readonly Finding[]> {
  const definition = await loadDefinition(root, app);
  if (definition === null) return [undefinedSettings(app)];
  const own = tableFindings(
    root,
    `${app.folder}/README.md`,
    formatSettingsTable(definition),
    write,
  );
  const chart = chartFolder(app);
  if (!existsSync(join(root, chart))) return own;
  return [
    ...own,
    ...tableFindings(root, `${chart}/README.md`, chartTable(definition), write),
    ...schemaFindings(root, chart, definition, write),
  ];
}

function undefinedSettings({ folder }: Project): Finding {
  const message = 'must export its definition as `settings`';
  return { path: `${folder}/src/config.ts`, line: null, message };
}

/** The chart of lockmgr-node is called lockmgr, because it installs a whole cluster. */
function chartFolder(app: Project): string {
  return `deploy/charts/${basename(app.folder).replace(/-node$/, '')}`;
}

function schemaFindings(
  root: string,
  chart: string,
  definition: Definition,
  write: boolean,
): readonly Finding[] {
  const path = `${chart}/values.schema.json`;
  const file = join(root, path);
  const schema = existsSync(file) ? parseJson(readFileSync(file, 'utf8')) : null;
  const expected = updateSchema(schema, definition);
  if (expected === null) {
    return [{ path, line: null, message: 'needs the properties settings, secrets and files' }];
  }
  // Ignores differences in formatting.
  if (isDeepStrictEqual(schema, expected)) return [];
  if (write) {
    writeFileSync(file, `${JSON.stringify(expected, null, 2)}\n`);
    return [];
  }
  const message = "doesn't match config.ts; run `npm run check settings -- --write`";
  return [{ path, line: null, message }];
}

function tableFindings(
  root: string,
  path: string,
  table: string,
  write: boolean,
): readonly Finding[] {
  const file = join(root, path);
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  const outcome = replaceTable(text, table);
  if (outcome === null) {
    return [{ path, line: null, message: `needs ${openingMark} and ${closingMark}, once each` }];
  }
  if (outcome === text) return [];
  if (write) {
    writeFileSync(file, outcome);
    return [];
  }
  const message =
    "has a table that doesn't match config.ts; run `npm run check settings -- --write`";
  return [{ path, line: null, message }];
}

/**
 * Returns the text with the table between the marks. Null unless both marks exist exactly once, in
 * the right order.
 */
export function replaceTable(text: string, table: string): string | null {
  const [before, between, ...more] = text.split(openingMark);
  const [, after, ...rest] = (between ?? '').split(closingMark);
  if (after === undefined || more.length + rest.length > 0) return null;
  return `${before}${openingMark}\n\n${table.trim()}\n\n${closingMark}${after}`;
}

async function loadDefinition(root: string, app: Project): Promise<Definition | null> {
  const file = join(root, app.folder, 'src/config.ts');
  if (!existsSync(file)) return null;
  const module: { readonly settings?: Definition } = await import(pathToFileURL(file).href);
  return module.settings?.settings === undefined ? null : module.settings;
}
