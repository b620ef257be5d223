/** The commands for secrets. No message contains a value, or text that might be one. */

import { basename } from 'node:path';
import { bodyOf } from '@windlass/api-client';
import { formatNames, parseEnvFile } from '@windlass/base';
import { secretBytesMax, secretKeyForm, secretKeyPattern } from '@windlass/kube-model';
import { routeRoles, shortName } from '@windlass/team-model';
import { Failure } from '../failure.ts';
import type { Session } from '../session.ts';
import { secrets } from '../text/columns.ts';
import { formatFile, readBytes, readText } from './input.ts';
import { toListView } from './inspect/get.ts';
import { awaitRestarts } from './restarts.ts';
import { assertRole } from './roles.ts';
import { confirm, type WaitOptions } from './wait.ts';

export type ChangeOptions = WaitOptions & { readonly restart: boolean };
export type SetOptions = ChangeOptions & {
  readonly fromEnvFile?: readonly string[];
  readonly registry?: string;
  readonly fromFile?: readonly string[];
};

/** By key. Null removes the key. */
export type SecretValues = Record<string, { base64: string } | null>;

type Path = { readonly namespace: string; readonly name: string };
type Entry = { readonly key: string; readonly value: string | Uint8Array; readonly place: string };

const url = '/api/v1/secrets/{namespace}/{name}';

export async function set(
  session: Session,
  name: string,
  key: string | undefined,
  options: SetOptions,
): Promise<void> {
  const path = { namespace: requireNamespace(session), name };
  assertRole(await session.api.me(), path.namespace, routeRoles.patchSecret);
  const entries = await readEnvEntries(session, options.fromEnvFile ?? []);
  const add = (entry: Entry) => {
    const earlier = entries.findLast((each) => each.key === entry.key);
    if (earlier !== undefined) throw repeatedKey(earlier, entry);
    entries.push(entry);
    checkSize(entries);
  };
  for (const text of options.fromFile ?? []) {
    const [, named, file = text] = /^([^=]*)=(.*)$/s.exec(text) ?? [];
    const value = await readBytes(session, file);
    add({ key: named ?? basename(file), value, place: formatFile(file) });
  }
  if (key !== undefined)
    add({ key, value: await readValue(session, key), place: `the argument ${key}` });
  if (options.registry !== undefined) add(await readLogin(session, options.registry));
  if (entries.length === 0) throw new Failure('usage', 'Nothing to set. Add a key, or a file.');
  await change(session, path, toValues(entries), options);
}

function repeatedKey(first: Entry, second: Entry): Failure {
  const detail = `The key ${first.key} comes from both ${first.place} and ${second.place}. Nothing was changed.`;
  const notes = ['Remove one of them, or give a file another key with --from-file KEY=PATH.'];
  return new Failure('usage', detail, { notes });
}

/** A later file overrides an earlier one. */
async function readEnvEntries(session: Session, files: readonly string[]): Promise<Entry[]> {
  const entries = new Map<string, Entry>();
  for (const file of files) {
    const parsed = parseEnvFile(await readText(session, file), [...entries.keys()]);
    const toPlace = ({ line }: { readonly line: number }) => `${formatFile(file)}:${line}`;
    if (!parsed.ok) throw new Failure('usage', parsed.error.message).at(toPlace(parsed.error));
    for (const each of parsed.value) entries.set(each.key, { ...each, place: toPlace(each) });
    checkSize([...entries.values()]);
  }
  return [...entries.values()];
}

/** @throws Failure if the files are invalid, too large or empty */
export async function readEnvFiles(
  session: Session,
  files: readonly string[],
): Promise<SecretValues> {
  const entries = await readEnvEntries(session, files);
  if (entries.length > 0) return toValues(entries);
  // In a pipeline, this is usually a variable that wasn't set.
  throw new Failure('usage', `No KEY=value was found in ${files.map(formatFile).join(', ')}.`);
}

/** Doesn't wait for the restarts, because broken pods must not stop the `apply` that fixes them. */
export async function setBeforeApply(
  session: Session,
  name: string,
  values: SecretValues,
  options: WaitOptions,
): Promise<void> {
  const { api, out } = session;
  const params = { path: { namespace: requireNamespace(session), name }, query: { restart: true } };
  const secret = await bodyOf(api.PATCH(url, { params, body: { values } }));
  out.note(`secret ${name} ${secret.changedKeys.length === 0 ? 'unchanged' : 'updated'}`);
  for (const { message } of secret.warnings ?? []) out.note(`warning: ${message}`);
  const withoutWait = { ...options, wait: false };
  await awaitRestarts(session, secret.deployments, 'The secret is saved', withoutWait);
}

export function unset(
  session: Session,
  name: string,
  keys: readonly string[],
  options: ChangeOptions,
): Promise<void> {
  const values = Object.fromEntries(keys.map((key) => [key, null]));
  return change(session, { namespace: requireNamespace(session), name }, values, options);
}

export async function list(session: Session): Promise<void> {
  const path = { namespace: requireNamespace(session) };
  const items = session.api.list('/api/v1/secrets/{namespace}', { path });
  session.out.print(await toListView(secrets, items));
}

export async function remove(
  session: Session,
  name: string,
  yes: boolean | undefined,
): Promise<void> {
  const path = { namespace: requireNamespace(session), name };
  const secret = `secret ${name} in ${path.namespace}`;
  assertRole(await session.api.me(), path.namespace, routeRoles.deleteSecret);
  await confirm(session, `delete ${secret}`, yes);
  await session.api.DELETE(url, { params: { path } });
  session.out.print({ data: path, names: [`secret/${name}`], lines: [`${secret} deleted`] });
}

async function change(session: Session, path: Path, values: SecretValues, options: SetOptions) {
  const { api, out } = session;
  const logins = options.registry !== undefined && { keepLogins: true };
  const params = { path, query: { restart: options.restart, ...logins } };
  const secret = await bodyOf(api.PATCH(url, { params, body: { values } }));
  const { changedKeys, deployments, usedBy } = secret;
  const verb = Object.values(values).includes(null) ? 'updated: removed' : 'updated:';
  const result = changedKeys.length === 0 ? 'unchanged' : `${verb} ${formatNames(changedKeys)}`;
  const lines = [`secret ${path.name} in ${path.namespace} ${result}`];
  // With -o json, a failure must be the only document.
  if (!out.isData) out.print({ data: secret, names: [`secret/${path.name}`], lines });
  for (const [key, value] of Object.entries(values)) {
    if (value === null && !changedKeys.includes(key)) out.note(`warning: It has no key ${key}.`);
  }
  for (const { message } of secret.warnings ?? []) out.note(`warning: ${message}`);
  if (!options.restart) out.note('Running pods keep their values until they restart.');
  else if (deployments.length === 0) {
    const names = formatNames(usedBy.map(shortName));
    const used = `It is used by ${names}. No pods need a restart.`;
    out.note(usedBy.length === 0 ? 'No deployment uses it.' : used);
  }
  await awaitRestarts(session, deployments, 'The secret is saved', options);
  if (out.isData) out.print({ data: secret, names: [], lines });
}

function toValues(entries: readonly Entry[]): SecretValues {
  const values = entries.map(({ key, value, place }) => {
    checkKey(key, place);
    return [key, { base64: Buffer.from(value).toString('base64') }] as const;
  });
  return Object.fromEntries(values);
}

function checkSize(entries: readonly Entry[]): void {
  let bytes = 0;
  for (const { key, value, place } of entries) {
    bytes += key.length + Buffer.byteLength(value);
    if (bytes <= secretBytesMax) continue;
    const text = `The secret would have ${bytes} bytes, but the limit is ${secretBytesMax}.`;
    throw new Failure('usage', text).at(place);
  }
}

function checkKey(key: string, place: string): void {
  if (secretKeyPattern.test(key)) return;
  throw new Failure('usage', `The key must be ${secretKeyForm}.`).at(place);
}

/** @param login a user's name can have an `@` too */
async function readLogin(session: Session, login: string): Promise<Entry> {
  const [, user, host = ''] = /^([^:]+)@([^@\s]+)$/.exec(login) ?? [];
  if (user === undefined)
    throw new Failure('usage', '--registry must be USER@HOST, without the password.');
  const auth = Buffer.from(`${user}:${await readValue(session, 'password')}`).toString('base64');
  return {
    key: '.dockerconfigjson',
    value: JSON.stringify({ auths: { [host]: { auth } } }),
    place: '--registry',
  };
}

async function readValue(session: Session, key: string): Promise<string> {
  checkKey(key, '[key]');
  const typed = await session.io.prompt?.(`Value of ${key} (hidden): `, { isHidden: true });
  // Only a part of a long paste may have arrived.
  if (/\p{Cc}/u.test(typed ?? '')) {
    throw new Failure('usage', 'For several lines or control characters, use stdin or a file.');
  }
  // `echo` adds a newline.
  const value = typed ?? (await readText(session, '-')).replace(/\r?\n$/, '');
  // In a pipeline, this is usually a variable that wasn't set.
  if (value === '')
    throw new Failure('usage', `The value of ${key} is empty. Nothing was changed.`);
  return value;
}

function requireNamespace({ namespace }: Session): string {
  if (namespace !== null) return namespace;
  throw new Failure('usage', "Secrets belong to a team's namespace. Add -n NAMESPACE.");
}
