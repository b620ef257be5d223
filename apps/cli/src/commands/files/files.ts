/** Reads the files of `apply` and `delete -f`, and finds what their documents refer to. */
import { lstat, readdir, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isUuid, mapConcurrently } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { shortName, splitIdentifier, type TeamRole } from '@windlass/team-model';
import { FAILURES_MAX, Failure, getRootMessage, throwIfAny, toFailure } from '../../failure.ts';
import type { Session } from '../../session.ts';
import { assertUnique, type Document, listNameKeys, parseDocuments } from '../../text/documents.ts';
import { suggestFields } from '../../text/mistakes.ts';
import { omitRestore } from '../../text/preview-documents.ts';
import { yamlLimits } from '../../text/yaml-limits.ts';
import { formatFile, readText } from '../input.ts';
import {
  assertNamespace,
  inNamespace,
  parseName,
  REQUESTS_AT_ONCE_MAX,
  resolveName,
} from '../names.ts';
import { readContents } from './file-contents.ts';
import { type FileRoot, resolveInRoot } from './file-root.ts';
import { findWorkTree } from './git.ts';

export type FileOptions = {
  readonly file: readonly string[];
  readonly filesRoot?: string;
  readonly set?: ReadonlyMap<string, string>;
  /** Only for `preview up`. */
  readonly runJobs?: true;
};

/** Standard input, and the shell's `<(command)`. */
export function isPipe(file: string): boolean {
  return /^(?:-|\/dev\/stdin|\/(?:dev|proc\/\w+)\/fd\/\d+)$/.test(file);
}

/**
 * In a preview, `${HOST}` is its host, and databases start empty. The API makes the other changes.
 *
 * @param command a deletion doesn't need the contents of `files`
 * @param texts a cache by file name, for a caller that parses the files twice
 */
export async function readFiles(
  session: Session,
  options: FileOptions,
  command: 'apply' | 'delete',
  texts = new Map<string, string>(),
): Promise<Document[]> {
  const { set: values = new Map<string, string>() } = options;
  const unused = new Set(values.keys());
  const getValue = (key: string) => {
    unused.delete(key);
    return values.get(key) ?? (key === 'HOST' ? session.preview?.host : undefined);
  };
  const root = { ...options, env: session.io.env };
  const files = (await Promise.all(options.file.map(listFiles))).flat();
  if (files.length > yamlLimits.files) {
    const detail = `There are ${files.length} files, but a command reads at most ${yamlLimits.files}.`;
    throw new Failure('usage', detail);
  }
  const usage = { nodes: 0, length: 0 };
  let bytes = 0;
  const readFile = async (file: string) => {
    if (bytes > yamlLimits.length) return [];
    if (!isPipe(file)) await checkLinks(file, root);
    const isFirstRead = !texts.has(file);
    const text = texts.get(file) ?? (await readText(session, file));
    texts.set(file, text);
    bytes += text.length;
    if (bytes > yamlLimits.length)
      throw new Failure(
        'usage',
        `With ${formatFile(file)}, the files are larger than 4 MiB together.`,
      );
    const origin = { file, nameKeys: listNameKeys(text) };
    const found = parseDocuments(formatFile(file), text, getValue, usage).map((each) => ({
      ...each,
      ...origin,
    }));
    if (isFirstRead && found.length === 0 && files.length > 1)
      session.out.note(`warning: ${formatFile(file)} contains no documents.`);
    if (command === 'delete') return found;
    const directory = isPipe(file) ? '.' : dirname(file);
    return tryEach(found, 1, (each) => readContents(each, directory, root));
  };
  const read = (await tryEach(files, 1, readFile, FAILURES_MAX)).flat();
  const errors = [...unused].map((key) => ({
    field: `--set ${key}`,
    message: `is not used: no value in ${files.join(', ')} contains \${${key}}`,
  }));
  if (errors.length > 0) throw new Failure('usage', 'Nothing was changed.', { errors });
  if (session.preview === null || command === 'delete') return read;
  return read.map(omitRestore);
}

/** As in kubectl, a directory expands to its YAML and JSON files. */
export async function listFiles(path: string): Promise<readonly string[]> {
  const names = path === '-' ? null : await readdir(path).catch(() => null);
  if (names === null) return [path];
  return names
    .filter((name) => /\.(?:ya?ml|json)$/.test(name))
    .toSorted()
    .map((name) => join(path, name));
}

/** The user has named the path, but a link in it could lead to a private file, or another team's. */
async function checkLinks(file: string, root: FileRoot): Promise<void> {
  try {
    for (let path = file; path !== dirname(path); path = dirname(path)) {
      const isLink = (await lstat(path).catch(() => null))?.isSymbolicLink();
      if (!isLink) continue;
      // Outside of repositories, linked folders are usually the user's own, such as /tmp on macOS.
      const isInRepository = findWorkTree(await realpath(dirname(path))) !== null;
      if (path === file || isInRepository) resolveInRoot(file, dirname(path), root);
    }
  } catch (error) {
    throw new Failure('usage', `Cannot read ${file}: ${getRootMessage(error)}.`);
  }
}

/**
 * Replaces the names with identifiers.
 *
 * @throws Failure if the user lacks the role `needed` for any of them
 */
export async function resolveDocuments(
  session: Session,
  documents: readonly Document[],
  needed: Readonly<Record<Document['kind'], TeamRole>>,
): Promise<Document[]> {
  const resolve = async (each: Document) => {
    const name = await resolveDocument(session, each, needed[each.kind]);
    const namespace = splitIdentifier(each.name).namespace ?? session.namespace;
    // A plain identifier doesn't tell the API which namespace is meant.
    const isPlain = namespace !== null && !name.includes('.');
    return { ...each, name, body: isPlain ? { namespace, ...each.body } : each.body };
  };
  const resolved = await tryEach(documents, REQUESTS_AT_ONCE_MAX, withPlace(session, resolve));
  assertUnique(resolved);
  return resolved;
}

async function resolveDocument(session: Session, document: Document, needed: TeamRole) {
  const { kind, name } = document;
  // An ID would be found in any namespace, even with -n.
  if (kind === 'database' && isUuid(parseName(kind, name)))
    throw new Failure('usage', 'A file must have the name of a database, not its ID.');
  const namespace = findNamespace(document);
  if (namespace !== null) {
    assertChosenNamespace(session, namespace);
    return resolveName(inNamespace(session, namespace), kind, name, needed);
  }
  const identifier = await resolveName(session, kind, name, needed);
  if (session.namespace !== null || identifier === name) return identifier;
  // The same file serves all namespaces, so a forgotten -n must not choose one.
  const detail = `The ${kind} exists in ${splitIdentifier(identifier).namespace}, but no namespace was given. Add -n.`;
  throw new Failure('usage', detail);
}

/** The namespace in the document's name or field. @throws Failure if the two differ */
function findNamespace({ name, body }: Document): string | null {
  const inName = splitIdentifier(name).namespace;
  const inField = body['namespace'];
  if (typeof inField !== 'string') return inName;
  if (inName === null || inName === inField) return inField;
  const detail = `The name's namespace "${inName}" doesn't match "namespace: ${inField}". Remove one of them.`;
  throw new Failure('usage', detail);
}

/** Someone else may have written the file. So unlike an argument, it can't even override a default. */
function assertChosenNamespace(session: Session, namespace: string): void {
  assertNamespace(session, namespace);
  if (session.namespace === null || session.namespace === namespace) return;
  const mismatch = `The namespace "${namespace}" doesn't match ${session.namespace}, which WINDLASS_NAMESPACE or your context sets.`;
  throw new Failure('usage', `${mismatch} Remove it from the file, or choose it with -n.`);
}

/** Continues after a rejection, and throws all of them at the end, in the order of the items. */
export async function tryEach<In, Out>(
  items: readonly In[],
  concurrency: number,
  action: (item: In) => Promise<Out>,
  failuresMax = Number.POSITIVE_INFINITY,
): Promise<Out[]> {
  let hasStopped = false;
  let failures = 0;
  const results = await mapConcurrently(items, concurrency, async (item) => {
    try {
      return hasStopped ? null : { value: await action(item) };
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      if (hasStopped) return null;
      // The others would fail in the same way.
      hasStopped = error.exitCode === ExitCode.TryAgain || /^un(auth|expected)/.test(error.code);
      failures += 1 + error.others.length;
      hasStopped ||= failures >= failuresMax;
      return error;
    }
  });
  throwIfAny(results.filter((each) => each instanceof Failure));
  return results.flatMap((each) => (each === null || each instanceof Failure ? [] : [each.value]));
}

export function withPlace<Out>(
  { advice }: Session,
  action: (each: Document) => Promise<Out>,
): (each: Document) => Promise<Out> {
  return (each: Document) =>
    action(each).catch((error: unknown) => {
      throw locate(toFailure(error, advice), each);
    });
}

/** Says which document a failure is about. */
export function locate(failure: Failure, document: Document): Failure {
  const { location, kind, name } = document;
  return addHints(failure, document).at(`${location} (${kind} ${shortName(name)})`);
}

/** The API only says what a field must be, and not how to write it, or that it has a `${KEY}`. */
function addHints(failure: Failure, { kind, body }: Document): Failure {
  const hints = failure.errors.flatMap(({ field }) => {
    const steps = field.match(/[^.[\]]+/g) ?? [];
    const value = steps.reduce((parent: unknown, step) => Reflect.get(Object(parent), step), body);
    const [, key] = /\$\{([\w.-]+)\}/.exec(typeof value === 'string' ? value : '') ?? [];
    return key === undefined ? [] : `To replace \${${key}}, add --set ${key}=VALUE.`;
  });
  const { code, message, errors, notes, podCauses, externalCause } = failure;
  const lines = kind === 'deployment' && code === 'validation-failed' ? suggestFields(body) : [];
  const all = [...notes, ...lines, ...new Set(hints)];
  return new Failure(code, message, { errors, podCauses, externalCause, notes: all });
}
