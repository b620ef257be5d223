/** Reads the files of `apply` and `delete -f`, and finds what their documents refer to. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeText, shortName, splitIdentifier } from '@windlass/base';
import { Failure, getRootMessage, toFailure } from '../failure.ts';
import type { Session } from '../session.ts';
import { type Document, orderDocuments, parseDocuments } from '../text/documents.ts';
import { assertNamespace, inNamespace, resolveName } from './names.ts';

export type FileOptions = {
  readonly file: readonly string[];
  readonly set?: ReadonlyMap<string, string>;
};

export async function readFiles(session: Session, options: FileOptions): Promise<Document[]> {
  const { set: values = new Map<string, string>() } = options;
  const unused = new Set(values.keys());
  const getValue = (key: string) => {
    unused.delete(key);
    return values.get(key);
  };
  const read: Document[] = [];
  const files = (await Promise.all(options.file.map(listFiles))).flat();
  for (const file of files) {
    const text = await readText(session, file).catch((error: unknown) => {
      throw new Failure('usage', `Cannot read ${file}: ${getRootMessage(error)}`);
    });
    const source = file === '-' ? 'stdin' : file;
    const found = parseDocuments(source, text, getValue);
    if (found.length === 0 && files.length > 1)
      session.out.note(`warning: ${source} contains no documents.`);
    read.push(...found);
  }
  const errors = [...unused].map((key) => ({
    field: `--set ${key}`,
    message: `is not used: no value in ${files.join(', ')} contains \${${key}}`,
  }));
  if (errors.length > 0) throw new Failure('usage', 'Nothing was changed.', { errors });
  return read;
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

async function readText({ io }: Session, file: string): Promise<string> {
  const bytes = await (file === '-' ? io.readStdin() : readFile(file));
  try {
    return decodeText(bytes, { fatal: true });
  } catch {
    throw new Error('save it as UTF-8 or UTF-16.');
  }
}

/** Replaces the names with identifiers, and puts databases first. */
export async function resolveDocuments(session: Session, documents: readonly Document[]) {
  const resolved: Document[] = [];
  for (const each of documents) {
    const name = await atDocument(session, each, () => resolveDocument(session, each));
    resolved.push({ ...each, name });
  }
  return orderDocuments(resolved);
}

async function resolveDocument(session: Session, { kind, name, body }: Document) {
  const { namespace } = body;
  if (typeof namespace === 'string') {
    assertNamespace(session, namespace);
    return resolveName(inNamespace(session, namespace), kind, name);
  }
  const identifier = await resolveName(session, kind, name);
  if (session.namespace !== null || identifier === name) return identifier;
  // The same file serves all namespaces, so a forgotten -n must not choose one.
  const detail = `The ${kind} exists in ${splitIdentifier(identifier).namespace}, but no namespace was given. Add -n.`;
  throw new Failure('usage', detail);
}

/** Adds the place of the document to errors. */
export async function atDocument<Result>(
  { advice }: Session,
  { kind, name, location }: Document,
  action: () => Promise<Result>,
): Promise<Result> {
  try {
    return await action();
  } catch (error) {
    throw toFailure(error, advice).at(`${location} (${kind} ${shortName(name)})`);
  }
}
