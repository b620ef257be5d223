/** The projects of the workspace, from their package.json files. */
import { asString, asStrings, isRecord, type Json, parseJson } from './json.ts';
import type { SourceTree } from './source-tree.ts';

export type Project = {
  /** Such as `@windlass/base`. */
  readonly name: string;
  /** Such as `libs/shared/base`. */
  readonly folder: string;
  readonly tags: readonly string[];
  /** By name, such as `test`. */
  readonly scripts: ReadonlySet<string>;
  /** Versions by package name. */
  readonly dependencies: ReadonlyMap<string, string>;
  readonly devDependencies: ReadonlyMap<string, string>;
};

export type Workspace = {
  readonly projects: readonly Project[];
  /** The root's scripts. */
  readonly scripts: ReadonlySet<string>;
};

export function readWorkspace(tree: SourceTree): Workspace {
  const root = packageJson(tree, 'package.json');
  const patterns = asStrings(root['workspaces']);
  const folders = [...tree.keys()]
    .filter((path) => path.endsWith('/package.json'))
    .map((path) => path.slice(0, -'/package.json'.length))
    .filter((folder) => patterns.some((pattern) => matchesPattern(pattern, folder)))
    .toSorted();
  return {
    projects: folders.map((folder) => readProject(tree, folder)),
    scripts: new Set(textEntries(root['scripts']).keys()),
  };
}

function readProject(tree: SourceTree, folder: string): Project {
  const manifest = packageJson(tree, `${folder}/package.json`);
  const nx = isRecord(manifest['nx']) ? manifest['nx'] : {};
  return {
    name: asString(manifest['name']),
    folder,
    tags: asStrings(nx['tags']),
    scripts: new Set(textEntries(manifest['scripts']).keys()),
    dependencies: textEntries(manifest['dependencies']),
    devDependencies: textEntries(manifest['devDependencies']),
  };
}

function packageJson(tree: SourceTree, path: string): Record<string, Json> {
  const parsed = parseJson(tree.get(path) ?? '{}');
  if (!isRecord(parsed)) throw new Error(`${path} is not a JSON object`);
  return parsed;
}

function textEntries(value: Json | undefined): ReadonlyMap<string, string> {
  if (!isRecord(value)) return new Map();
  return new Map(Object.entries(value).map(([name, version]) => [name, asString(version)]));
}

/** Supports npm's patterns as far as they are used here: `*` matches one folder. */
function matchesPattern(pattern: string, folder: string): boolean {
  const [segments, parts] = [pattern.split('/'), folder.split('/')];
  return (
    segments.length === parts.length &&
    segments.every((part, index) => part === '*' || part === parts[index])
  );
}
