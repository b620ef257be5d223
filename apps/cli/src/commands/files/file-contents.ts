/** Replaces `from` in a deployment's `files` with the contents of the local file. */
import { createReadStream } from 'node:fs';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { isObject } from '@windlass/base';
import { Failure, getRootMessage } from '../../failure.ts';
import type { Document } from '../../text/documents.ts';
import { type FileRoot, resolveInRoot } from './file-root.ts';

/** The API's limit for all files together. It can't name a file that exceeds its body limit. */
const BYTES_MAX = 64 * 1_024;

/** @param directory of the YAML file */
export async function readContents(
  document: Document,
  directory: string,
  root: FileRoot,
): Promise<Document> {
  const { body, location } = document;
  if (!Array.isArray(body['files'])) return document;
  let total = 0;
  const readOne = async ([index, file]: [number, unknown]) => {
    if (!isObject(file) || !('from' in file)) return file;
    const { from, ...fields } = file;
    const reject = (message: string): never => {
      throw new Failure('usage', `${location}: files[${index}].from ${message}.`);
    };
    if ('content' in fields) reject('must not be set together with content');
    const path = resolve(directory, typeof from === 'string' ? from : reject('must be a path'));
    const read = async () =>
      buffer(createReadStream(resolveInRoot(path, directory, root), { end: BYTES_MAX }));
    const bytes = await read().catch((error: unknown) =>
      reject(`cannot be read: ${getRootMessage(error)}`),
    );
    if (bytes.length > BYTES_MAX) reject(`must have at most 64 KiB, but ${path} is larger`);
    total += bytes.length;
    if (total > BYTES_MAX) reject('must not take the files above 64 KiB together');
    const content = bytes.toString();
    const isText = bytes.equals(Buffer.from(content)) && !bytes.includes(0);
    return isText
      ? { ...fields, content }
      : reject(`must be a UTF-8 text file, but ${path} is not`);
  };
  const files = await Array.fromAsync(body['files'].entries(), readOne);
  return { ...document, body: { ...body, files } };
}
