/** `preview up` checks its input, takes a namespace, sets the secrets, and runs `apply`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { bodyOf } from '@windlass/api-client';
import { formatAge, formatCount, formatNames, newUuid } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { includesRole, routeRoles } from '@windlass/team-model';
import { Failure, isProblem, toFailure } from '../../failure.ts';
import { createOutput } from '../../output.ts';
import {
  findPreview,
  listPreviews,
  type Preview,
  parsePreviewName,
  selectPreview,
} from '../../previews.ts';
import { type Session, withPreview } from '../../session.ts';
import { assertAllSet, assertUnique } from '../../text/documents.ts';
import { commandLine } from '../../text/next-steps.ts';
import {
  addRestore,
  assertNoNamespaces,
  assertRestorable,
  type Restores,
} from '../../text/preview-documents.ts';
import { apply } from '../files/apply.ts';
import { type FileOptions, readFiles } from '../files/files.ts';
import { findRole } from '../roles.ts';
import { readEnvFiles, type SecretValues, setBeforeApply } from '../secrets.ts';
import type { WaitOptions } from '../wait.ts';

export type PoolOptions = { readonly pool?: string };
export type UpOptions = PoolOptions &
  FileOptions &
  WaitOptions & {
    /** Each is NAME=ENV_FILE. */
    readonly secret?: readonly string[];
    readonly restore?: Restores;
  };

type Key = { readonly pool: string; readonly name: string };

/** What `up` has read and checked before it takes a namespace. */
type Input = {
  /** The files are parsed again once the host is known, but a pipe can only be read once. */
  readonly texts: Map<string, string>;
  readonly secrets: ReadonlyMap<string, SecretValues>;
  readonly restores: Restores;
};

const url = '/api/v1/previews/{pool}/{name}';
const OPEN_INTERVAL_MS = 1_000;
const HOUR_MS = 3_600_000;
const ABANDONED =
  'Nothing was deployed, so the preview was closed again, and its place is free. Correct the files or --secret, and repeat this command.';

/** Prints only the URL on stdout, so that a pipeline can capture it. */
export async function up(anywhere: Session, text: string, options: UpOptions): Promise<void> {
  // This comes first, because a pipe can be so slow that the name has a successor by its end.
  const { key, reference, current } = await choosePool(anywhere, text, options);
  const input = await readInput(anywhere, options);
  const opener = newUuid();
  const openIn = (session: Session) => open(session, key, opener, options);
  const opened =
    current?.state === 'open'
      ? await withPreview(anywhere, selectPreview(current, reference), openIn)
      : await openIn(anywhere);
  const preview = await withPreview(anywhere, selectPreview(opened, reference), async (session) => {
    await deploy(session, input, options).catch(async (error: unknown) => {
      const failure = toFailure(error, session.advice);
      if (failure.code === 'preview-closed') throw failure;
      const isRejected =
        failure.exitCode === ExitCode.Usage || failure.exitCode === ExitCode.Rejected;
      const isFirst = current?.state !== 'open';
      const isClosed = isFirst && isRejected && (await abandon(session, key, opener));
      throw addNote(failure, isClosed ? ABANDONED : describeOpenPreview(session, opened));
    });
    return findPreview(session, reference);
  });
  const { out } = anywhere;
  const verb = options.wait ? 'runs' : 'is starting';
  out.note(`Preview ${key.name} ${verb} in ${preview.namespace}, and ${describeExpiry(preview)}.`);
  out.print({
    data: preview,
    names: [`${key.pool}/${key.name}`],
    lines: preview.url === null ? [] : [preview.url],
    note: preview.url === null ? describeMissingUrl(anywhere, options) : null,
  });
}

/** Doesn't wait for the cleanup. It also succeeds if the preview has expired, or never existed. */
export async function down(session: Session, text: string, options: PoolOptions): Promise<void> {
  const { key, current } = await choosePool(session, text, options);
  const exists = current !== undefined;
  await session.api.DELETE(url, { params: { path: key } });
  const line = exists
    ? `Preview ${key.name} is closing. Its deployments, data and secrets will be deleted.`
    : `The pool ${key.pool} has no preview ${key.name}.`;
  const names = [`${key.pool}/${key.name}`];
  session.out.print({ data: { ...key, found: exists }, names, lines: [line] });
}

async function readInput(session: Session, options: UpOptions): Promise<Input> {
  const restores: Restores = options.restore ?? new Map();
  if (options.set?.has('HOST'))
    throw new Failure('usage', `Remove --set HOST: \${HOST} is set to the preview's own host.`);
  const secretFiles = (options.secret ?? []).map(parseSecretOption);
  const allFiles = [...options.file, ...secretFiles.map(({ file }) => file)];
  if (allFiles.filter((file) => file === '-').length > 1)
    throw new Failure('usage', 'Only one --file or --secret can be read from stdin.');
  const texts = new Map<string, string>();
  const documents = await readFiles(session, options, 'apply', texts);
  assertUnique(documents);
  assertAllSet(documents, ['HOST']);
  assertNoNamespaces(documents);
  assertRestorable(documents, restores);
  const secrets = new Map<string, SecretValues>();
  for (const [name, group] of Map.groupBy(secretFiles, (each) => each.name)) {
    const files = group.map(({ file }) => file);
    secrets.set(name, await readEnvFiles(session, files));
  }
  return { texts, secrets, restores };
}

/** Unlike commander's errors, this doesn't repeat the text, which may be a KEY=value by mistake. */
function parseSecretOption(text: string) {
  const [, name, file] = /^([a-z\d](?:[a-z\d.-]*[a-z\d])?)=(.+)$/s.exec(text) ?? [];
  if (name !== undefined && file !== undefined) return { name, file };
  const detail = '--secret must be NAME=ENV_FILE with a lowercase name, such as shop=preview.env.';
  throw new Failure('usage', detail);
}

/** Never chooses by the preview's name: another team may have a pull request with that number. */
async function choosePool(session: Session, text: string, options: PoolOptions) {
  const { name, pool: named = options.pool } = parsePreviewName(text);
  if (options.pool !== undefined && options.pool !== named)
    throw new Failure('usage', `"${text}" doesn't match --pool ${options.pool}.`);
  const previews = await listPreviews(session);
  const pools = listPools(previews);
  const pool = named ?? (await findOnlyPool(session, previews));
  if (!pools.includes(pool))
    throw new Failure('not-found', `"${pool}" is not one of your pools (${formatNames(pools)}).`);
  return {
    key: { pool, name },
    reference: pools.length > 1 ? `${pool}/${name}` : name,
    current: previews.find((each) => each.pool === pool && each.name === name),
  };
}

async function findOnlyPool({ api }: Session, previews: readonly Preview[]): Promise<string> {
  const me = await api.me();
  const usable = previews.filter(({ namespace }) =>
    includesRole(findRole(me, namespace) ?? 'reader', routeRoles.openPreview),
  );
  // If none is usable, the API names the missing role.
  const pools = listPools(usable.length > 0 ? usable : previews);
  const [pool] = pools;
  if (pool === undefined) {
    const detail = `${me.userId} has no pool for previews. Ask an admin for the role deployer in one.`;
    throw new Failure('forbidden', detail);
  }
  if (pools.length === 1) return pool;
  const detail = `You have several pools (${formatNames(pools)}). Choose one with --pool.`;
  throw new Failure('usage', detail);
}

function listPools(previews: readonly Preview[]): string[] {
  return [...new Set(previews.map(({ pool }) => pool))];
}

/** Waits until a worker has checked the namespace, and for the cleanup of a preview of this name. */
async function open(
  session: Session,
  key: Key,
  opener: string,
  { timeout }: WaitOptions,
): Promise<Preview> {
  const deadlineAtMs = performance.now() + timeout;
  for (let lastState = ''; ; await sleep(OPEN_INTERVAL_MS)) {
    const call = bodyOf(session.api.PUT(url, { params: { path: key, query: { opener } } }));
    const preview = await call.catch((error: unknown) => {
      const isWaiting = lastState !== '' && performance.now() < deadlineAtMs;
      if (isWaiting && toFailure(error, session.advice).exitCode === ExitCode.TryAgain) return null;
      throw error;
    });
    if (preview === null) continue;
    const { state, leftovers } = preview;
    if (state === 'open') return preview;
    if (performance.now() >= deadlineAtMs) {
      const detail = `Timed out after ${formatAge(timeout)}: the preview ${key.name} is still ${state}.`;
      const notes = leftovers.length > 0 ? [`It still has: ${formatNames(leftovers)}.`] : [];
      throw new Failure('timeout', detail, { notes });
    }
    const goal = state === 'closing' ? 'finish closing' : 'open';
    if (state !== lastState) session.out.note(`Waiting for the preview ${key.name} to ${goal}…`);
    lastState = state;
  }
}

async function deploy(given: Session, input: Input, options: UpOptions): Promise<void> {
  const onlyStderr = { ...given.io, stdout: given.io.stderr, isTerminal: false };
  const session = { ...given, out: createOutput(onlyStderr, undefined) };
  const read = await readFiles(session, options, 'apply', input.texts);
  const documents = read.map((each) => addRestore(each, input.restores));
  for (const [name, values] of input.secrets) await setBeforeApply(session, name, values, options);
  await apply(session, documents, { ...options, isWholePreview: true });
}

/** Whether the API has closed the preview. It knows if this `up` is the only one that has used it. */
async function abandon({ api, out, advice }: Session, key: Key, opener: string): Promise<boolean> {
  try {
    await api.POST(`${url}/abandon`, { params: { path: key }, body: { opener } });
    return true;
  } catch (error) {
    if (isProblem(error, 'conflict')) return false;
    // This must not hide why the files were rejected.
    out.note(`warning: Cannot free the preview's place. ${toFailure(error, advice).message}`);
    return false;
  }
}

function describeOpenPreview({ endpoint }: Session, preview: Preview): string {
  const inspect = commandLine(endpoint, 'get', 'deployments');
  return `The preview stays open, and ${describeExpiry(preview)}. To inspect it, run: ${inspect}`;
}

function describeMissingUrl({ endpoint }: Session, { wait }: WaitOptions): string {
  if (wait) return 'It has no URL until a deployment has an ingress.';
  const command = commandLine(endpoint, 'get', 'previews');
  return `Once a deployment with an ingress is applied, this shows its URL: ${command}`;
}

function addNote({ code, message, errors, notes, others }: Failure, note: string): Failure {
  return new Failure(code, message, { errors, others, notes: [...notes, note] });
}

function describeExpiry({ expiresAt }: Preview): string {
  const leftMs = Date.parse(expiresAt ?? '') - Date.now();
  if (leftMs < HOUR_MS) return `expires in ${formatAge(leftMs)}`;
  return `expires in ${formatCount(Math.round(leftMs / HOUR_MS), 'hour')}`;
}
