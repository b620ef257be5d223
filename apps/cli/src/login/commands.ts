/** `login` and `logout`. Read next: flows.ts, saved.ts. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { bodyOf, UNEXPECTED_ANSWER } from '@windlass/api-client';
import { decodeText } from '@windlass/base';
import { isMap, isSeq, parseDocument } from 'yaml';
import { readText } from '../commands/input.ts';
import { whoami } from '../commands/inspect/status.ts';
import {
  type Context,
  getConfigPath,
  parseBase,
  parseNamespace,
  readContexts,
  type Target,
  toBase,
} from '../config.ts';
import { assertEncrypted, connect } from '../connect.ts';
import { Failure, getRootMessage, isProblem, toFailure } from '../failure.ts';
import type { CommonOptions, Io } from '../io.ts';
import { createOutput } from '../output.ts';
import { withProxy } from '../target-proxy.ts';
import { commandLine } from '../text/next-steps.ts';
import { confirmToken, createAsk, readUser } from './consent.ts';
import { withLock, writePrivate } from './files.ts';
import { logInAt } from './flows.ts';
import { revoke, type Tokens } from './provider.ts';
import { getLoginFile, readLogin } from './saved.ts';

export type LoginOptions = CommonOptions & {
  readonly tokenStdin?: true;
  readonly deviceCode?: true;
  readonly yes?: true;
  readonly user?: string;
};

const proxyGuide = 'docs/operations/oauth2-proxy.md';

/** Saves nothing unless the API recognizes the user. */
export async function login(io: Io, url: string | undefined, options: LoginOptions): Promise<void> {
  const file = getConfigPath(io.env);
  const contexts = readContexts(file);
  const context = chooseContext(contexts, url, options);
  const advice = {
    address: 'Check the URL.',
    login: 'Nothing was saved.',
  };
  const target = withProxy({ url: context.url, as: context, ...advice }, io.env);
  const out = createOutput(io, options.output);
  const loginFile = getLoginFile(file, context.name, context.url);
  const getUser = (of?: Context) => of && (of.user ?? readUser(readLogin(loginFile)));
  const formerUser = getUser(contexts.find(({ name }) => name === context.name));
  try {
    const tokens =
      options.user === undefined ? await getTokens(target, loginFile, options, io) : null;
    const api = await connect(
      { ...target, as: tokens ? { token: tokens.accessToken } : context },
      io,
    );
    const endpoint = { url: context.url, context: context.name };
    await whoami({ api, out, endpoint }).catch((error: unknown) => {
      // The login works as soon as a team names the user.
      if (tokens === null || !isProblem(error, 'forbidden')) throw error;
      out.note(`warning: ${error.detail}`);
    });
    if (tokens) await withLock(loginFile, () => writePrivate(loginFile, JSON.stringify(tokens)));
  } catch (error) {
    throw toFailure(error, target);
  }
  await withLock(file, () => saveContext(file, context));
  out.note(`Logged in. The current context is now ${context.name}.`);
  if (formerUser !== undefined && formerUser !== getUser(context))
    out.note(
      `This replaced its login as ${formerUser}. To keep both users, log in with --context NAME.`,
    );
  const variable = ['WINDLASS_URL', 'WINDLASS_TOKEN', 'WINDLASS_USER'].find((name) => io.env[name]);
  if (variable) out.note(`warning: ${variable} is set, and takes precedence over the context.`);
}

function chooseContext(
  all: readonly Context[],
  text: string | undefined,
  options: LoginOptions,
): Context {
  const { context, namespace, user } = options;
  const given = text ?? all.find(({ name }) => name === (context ?? name))?.url ?? '';
  const url = parseBase(given, 'The argument of login');
  const fits = (each: Context) => toBase(each.url) === url && !each.tokenCommand;
  const name = context || all.find(fits)?.name || url.replace(/^.*?\/\//, '');
  if (all.some((each) => each.name === name && !fits(each))) {
    const problem = `The context ${name} has another URL, or a tokenCommand.`;
    throw new Failure('usage', `${problem} Choose a new name with --context.`);
  }
  return {
    name,
    url,
    ...(user && { user }),
    ...(namespace && { namespace: parseNamespace(namespace) }),
  };
}

async function getTokens(
  target: Target,
  loginFile: string,
  options: LoginOptions,
  io: Io,
): Promise<Tokens> {
  assertEncrypted(target.url, io);
  if (options.tokenStdin) {
    const text = await io.prompt?.('Token: ', { isHidden: true });
    const accessToken = (text ?? (await readText({ io }, '-'))).trim();
    if (accessToken === '') throw new Failure('usage', 'There is no token on stdin.');
    return { accessToken };
  }
  const { kind, provider } = await readLoginMethod(target, options, io);
  if (provider !== undefined) {
    const ask = createAsk(target.url, io, options.yes);
    const tokens = await logInAt(provider, options.deviceCode === true, ask, io);
    await confirmToken(target.url, tokens, readLogin(loginFile), ask);
    return tokens;
  }
  const command = `windlass login ${target.url}`;
  const advice = {
    name: `Run \`${command} --user NAME\`.`,
    // The API must not choose the audience: it could name that of another one.
    token: `Run \`kubectl create token NAME -n NAMESPACE --audience AUDIENCE | ${command} --token-stdin\`. Your admin finds the audience with \`helm get notes\`.`,
    proxy: `Pass a token for its proxy to \`${command} --token-stdin\`. For a login that renews itself, ask an admin to follow ${proxyGuide}.`,
  };
  throw new Failure('usage', 'This API has no login page.', { notes: [advice[kind]] });
}

async function readLoginMethod(target: Target, options: LoginOptions, io: Io) {
  const api = await connect(target, io);
  try {
    return await bodyOf(api.GET('/api/v1/login'));
  } catch (error) {
    if (!mayBeLoginPage(error)) throw error;
    const { code, message } = toFailure(error, target);
    const endpoint = { url: target.url, context: options.context ?? null };
    const withToken = commandLine(endpoint, 'login', target.url, '--token-stdin');
    const notes = [
      `If the URL is correct, a proxy requires its own login. Ask an admin to let /api/v1/login and bearer tokens through, as in ${proxyGuide}.`,
      `If you have a token that the proxy accepts, pass it to \`${withToken}\`.`,
    ];
    throw new Failure(code, message, { notes });
  }
}

/** A proxy redirects to its login page, or sends it with 200, 401 or 403. */
function mayBeLoginPage(error: unknown): boolean {
  if (!isProblem(error, UNEXPECTED_ANSWER)) return false;
  return error.status < 400 || error.status === 401 || error.status === 403;
}

/** Keeps the comments, and all other contexts. */
function saveContext(file: string, context: Context): void {
  const text = existsSync(file) ? decodeText(readFileSync(file)) : '';
  const config = parseDocument(text, { schema: 'failsafe', customTags: ['null'] });
  const list = config.get('contexts');
  const items = isSeq(list) ? list.items.filter(isMap) : [];
  const old = items.find((item) => item.get('name') === context.name);
  config.set('currentContext', context.name);
  if (old === undefined) config.setIn(['contexts', items.length], context);
  old?.delete('user');
  for (const [field, value] of Object.entries(context)) old?.set(field, value);
  writePrivate(file, String(config));
}

/** The context stays. Otherwise, the next command would go to another API. */
export async function logout(io: Io, options: CommonOptions): Promise<void> {
  const file = getConfigPath(io.env);
  const context = readContexts(file).find(({ name }) => name === (options.context ?? name));
  if (context === undefined) throw new Failure('usage', `${file} has no such context.`);
  const { note } = createOutput(io, options.output);
  const loginFile = getLoginFile(file, context.name, toBase(context.url));
  await withLock(loginFile, async () => {
    const tokens = readLogin(loginFile);
    rmSync(loginFile, { force: true });
    if (tokens === null) return note(`The context ${context.name} has no saved token.`);
    await revoke(tokens, io).catch((error: unknown) =>
      note(`warning: The provider has not revoked the token: ${getRootMessage(error)}`),
    );
    note(`Logged out of ${context.name}.`);
  });
}
