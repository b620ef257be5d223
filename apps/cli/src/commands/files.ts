/** Reads the files of `apply` and `delete -f`, and finds what their documents refer to. */
import { lstat, readdir, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { formatNames, isUuid, shortName, splitIdentifier, type TeamRole } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { Failure, getRootMessage, throwIfAny, toFailure } from '../failure.ts';
import type { Session } from '../session.ts';
import {
  type Document,
  formatDocument,
  orderDocuments,
  parseDocuments,
} from '../text/documents.ts';
import { suggestFields } from '../text/mistakes.ts';
import { listActiveJobs, omitBackups, suspendJobs } from '../text/preview-documents.ts';
import { readContents } from './file-contents.ts';
import { type FileRoot, resolveInRoot } from './file-root.ts';
import { findWorkTree } from './git.ts';
import { formatFile, readText } from './input.ts';
import { assertNamespace, inNamespace, parseName, resolveName } from './names.ts';

export type FileOptions = {
  readonly file: readonly string[];
  readonly filesRoot?: string;
  readonly set?: ReadonlyMap<string, string>;
  /** Only for `preview up`. */
  readonly runJobs?: true;
};

/** Standard input, and the shell's `<(command)`. */
const PIPE = /^(?:-|\/dev\/stdin|\/(?:dev|proc\/\w+)\/fd\/\d+)$/;

/**
 * In a preview, `${HOST}` is its host, databases have no backups, and cron jobs are suspended.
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
  const readFile = async (file: string) => {
    const isPipe = PIPE.test(file);
    if (!isPipe) await checkLinks(file, root);
    const isFirstRead = !texts.has(file);
    const text = texts.get(file) ?? (await readText(session, file));
    texts.set(file, text);
    const found = parseDocuments(formatFile(file), text, getValue);
    if (isFirstRead && found.length === 0 && files.length > 1)
      session.out.note(`warning: ${formatFile(file)} contains no documents.`);
    if (command === 'delete') return found;
    const directory = isPipe ? '.' : dirname(file);
    return Array.fromAsync(tryEach(found, (each) => readContents(each, directory, root)));
  };
  const read = (await Array.fromAsync(tryEach(files, readFile))).flat();
  const errors = [...unused].map((key) => ({
    field: `--set ${key}`,
    message: `is not used: no value in ${files.join(', ')} contains \${${key}}`,
  }));
  if (errors.length > 0) throw new Failure('usage', 'Nothing was changed.', { errors });
  if (session.preview === null || command === 'delete') return read;
  return adaptToPreview(session, read, options);
}

function adaptToPreview({ out }: Session, read: readonly Document[], { runJobs }: FileOptions) {
  const documents = read.map(omitBackups);
  const jobs = documents.flatMap(listActiveJobs);
  if (runJobs || jobs.length === 0) return documents;
  out.note(
    `Cron jobs are suspended in a preview: ${formatNames(jobs)}. To run them on their schedule, use preview up with --run-jobs.`,
  );
  return documents.map(suspendJobs);
}

/** As in kubectl, a directory expands to its YAML and JSON files. */
async function listFiles(path: string): Promise<readonly string[]> {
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
 * Replaces the names with identifiers, and puts the documents in the order of `apply`.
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
  return orderDocuments(await Array.fromAsync(tryEach(documents, withPlace(session, resolve))));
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
export function findNamespace({ name, body }: Document): string | null {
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

/** Changes one document after the other. The first error ends it, and names those that are left. */
export async function* changeDocuments<Result>(
  session: Session,
  documents: readonly Document[],
  verb: 'applied' | 'deleted',
  action: (document: Document) => Promise<Result>,
): AsyncIterable<Result> {
  for (const [index, each] of documents.entries()) {
    try {
      yield await withPlace(session, action)(each);
    } catch (error) {
      const rest = documents.slice(index + 1);
      if (!(error instanceof Failure) || rest.length === 0) throw error;
      const { code, message, errors, notes, podCauses, externalCause } = error;
      const note = `Not ${verb}: ${rest.map(formatDocument).join(', ')}.`;
      const details = { notes: [...notes, note], podCauses: podCauses && [...podCauses, note] };
      throw new Failure(code, message, { errors, externalCause, ...details });
    }
  }
}

/** For actions that change nothing: continues after a rejection, and throws all at the end. */
export async function* tryEach<In, Out>(
  items: readonly In[],
  action: (item: In) => Promise<Out>,
): AsyncGenerator<Out> {
  const failures: Failure[] = [];
  for (const each of items) {
    try {
      yield await action(each);
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      failures.push(error);
      // The others would fail in the same way.
      if (error.exitCode === ExitCode.TryAgain || /^un(auth|expected)/.test(error.code)) break;
    }
  }
  throwIfAny(failures);
}

export function withPlace<Out>(
  { advice }: Session,
  action: (each: Document) => Promise<Out>,
): (each: Document) => Promise<Out> {
  return (each: Document) =>
    action(each).catch((error: unknown) => {
      const failure = addHints(toFailure(error, advice), each);
      throw failure.at(`${each.location} (${each.kind} ${shortName(each.name)})`);
    });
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
