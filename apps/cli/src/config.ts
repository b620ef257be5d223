/** Selects the API and credentials: from --context, the environment, the config or the checkout. */

import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { decodeText, isObject } from '@windlass/base';
import { parse } from 'yaml';
import { type Advice, Failure, getRootMessage } from './failure.ts';
import type { CommonOptions, Io } from './io.ts';
import { readLocalStack } from './local-stack.ts';
import { assertPrivate } from './login/files.ts';
import { getLoginFile, readLogin } from './login/saved.ts';

type Login = { readonly user?: string; readonly token?: string; readonly tokenCommand?: string };
export type Context = Omit<Login, 'token'> & {
  readonly name: string;
  readonly url: string;
  readonly namespace?: string;
};
export type Target = Advice & {
  readonly as: Login & { readonly name?: string };
  /** Only if `as` has no credentials: the file of `windlass login`, or the audience for GitHub. */
  readonly loginFile?: string;
  readonly jobAudience?: string;
  /** Added by `withProxy`, so that `--help` can use this module without loading HTTP. */
  readonly proxy?: URL;
  readonly isLocalStack?: boolean;
  /** The default namespace of the context. */
  readonly namespace?: string | undefined;
};

export type Sources = {
  readonly env: Io['env'];
  readonly file: string;
  readonly contexts: readonly Context[];
  /** Null outside of a checkout. */
  readonly localUrl: (() => string) | null;
};

const contextFields = ['name', 'url', 'user', 'tokenCommand', 'namespace'];
const LOCAL = 'local';

export function getConfigPath(env: Io['env']): string {
  const folder = env['XDG_CONFIG_HOME'] || join(getHome(env), '.config');
  return join(folder, 'windlass', 'config.yaml');
}

/** The current context comes first. */
export function readContexts(file: string): readonly Context[] {
  if (!existsSync(file)) return [];
  const contexts = parseContexts(file, () => decodeText(readFileSync(file)));
  if (contexts.some(({ tokenCommand }) => tokenCommand !== undefined)) assertPrivate(file);
  return contexts;
}

export function listContexts(env: Io['env']): readonly string[] {
  const file = getConfigPath(env);
  const names = new Set(readContexts(file).map(({ name }) => name));
  if (names.size === 0) throw new Failure('usage', `No contexts are configured in ${file}.`);
  return [...names];
}

export function readTarget(env: Io['env'], contextName: string | undefined): Target {
  const file = getConfigPath(env);
  const hasOwn = env['WINDLASS_URL'] && (env['WINDLASS_TOKEN'] || env['WINDLASS_USER']);
  // If the environment is complete, a broken config file must not fail a pipeline.
  const contexts = hasOwn && contextName === undefined ? [] : readContexts(file);
  const checkout = env['WINDLASS_CHECKOUT'];
  const localUrl = checkout ? () => findLocalUrl(checkout, env) : null;
  const target = chooseTarget({ env, file, contexts, localUrl }, contextName);
  const { user, token, tokenCommand } = target.as;
  return (user ?? token ?? tokenCommand) ? target : { ...target, ...findLogin(target, file, env) };
}

function findLogin({ url, as: { name } }: Target, file: string, env: Io['env']): Partial<Target> {
  const base = toBase(url);
  const command = `windlass login ${base}${name === undefined ? '' : ` --context ${name}`}`;
  const loginFile = getLoginFile(file, name ?? '', base);
  const saved = readLogin(loginFile);
  if (saved?.parties) return { loginFile, login: `Run \`${command}\`.` };
  if (saved) return { loginFile, login: `Pass a new token to \`${command} --token-stdin\`.` };
  if (env['ACTIONS_ID_TOKEN_REQUEST_URL']) {
    const login = `The API's JWT_ISSUERS must list GitHub Actions with the audience ${base}.`;
    return { jobAudience: base, login };
  }
  if (env['GITHUB_ACTIONS']) return { login: 'Give the job the permission `id-token: write`.' };
  return { login: `Run \`${command}\`, or set WINDLASS_TOKEN or WINDLASS_USER.` };
}

export function chooseNamespace(
  options: CommonOptions,
  env: Io['env'],
  target: Target,
): string | null {
  const namespace = options.namespace ?? (env['WINDLASS_NAMESPACE'] || target.namespace) ?? null;
  return namespace === null ? null : parseNamespace(namespace);
}

export function parseNamespace(namespace: string): string {
  if (/^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/.test(namespace)) return namespace;
  const rule = 'Use at most 63 lowercase letters, digits and hyphens.';
  throw new Failure('usage', `"${namespace}" is not a valid namespace. ${rule}`);
}

/** A user ID that isn't in /etc/passwd, as in many containers, has no home folder. */
export function getHome(env: Io['env']): string {
  try {
    return env['HOME'] || homedir() || '/';
  } catch {
    return '/';
  }
}

/** Invariant: a token is only sent to the API with which it was configured. */
export function chooseTarget(sources: Sources, contextName: string | undefined): Target {
  const { env, file, contexts, localUrl } = sources;
  const { WINDLASS_URL: url, WINDLASS_TOKEN: token, WINDLASS_USER: user } = env;
  const base = url ? parseBase(url, 'WINDLASS_URL') : null;
  const own = toLogin(token, user);
  const login = 'Check WINDLASS_TOKEN or WINDLASS_USER.';
  if (url && contextName === undefined) {
    const same = contexts.find((each) => toBase(each.url) === base);
    const address = 'Check WINDLASS_URL.';
    return { url, as: own ?? same ?? {}, address, login };
  }
  const context = contexts.find(({ name }) => name === (contextName ?? name));
  if (token && contextName === undefined) {
    throw new Failure(
      'usage',
      'WINDLASS_TOKEN is only sent to WINDLASS_URL. Set both, or neither.',
    );
  }
  const ownFor = (to: string) => (base === toBase(to) || (base === null && !token) ? own : null);
  if (context !== undefined) {
    const source = `the context ${context.name} in ${file}`;
    const as = ownFor(context.url) ?? context;
    return {
      url: context.url,
      namespace: context.namespace,
      as,
      address: `Check the url of ${source}.`,
      login: as === own ? login : `Check the user or tokenCommand of ${source}.`,
    };
  }
  if (localUrl !== null && (contextName ?? LOCAL) === LOCAL) {
    const local = localUrl();
    const address = 'Start the local stack with `make run`, or check it with `make status`.';
    return {
      url: local,
      as: ownFor(local) ?? { user: 'admin' },
      address,
      login,
      isLocalStack: true,
    };
  }
  if (contextName === undefined) {
    throw new Failure(
      'usage',
      'No API is configured. Run `windlass login URL`, or set WINDLASS_URL.',
    );
  }
  const names = [...contexts.map(({ name }) => name), ...(localUrl === null ? [] : [LOCAL])];
  const notes = names.length === 0 ? [] : [`Use one of: ${names.join(', ')}.`];
  if (contextName.includes(','))
    notes.push('Only apply, deploy and promote take several contexts.');
  throw new Failure('usage', `${file} has no context "${contextName}".`, { notes });
}

/** The credentials from the environment. A token takes precedence over a user name. */
function toLogin(token: string | undefined, user: string | undefined): Login | null {
  if (token) return { token: token.trim() };
  return user ? { user } : null;
}

export function parseContexts(file: string, read: () => string): readonly Context[] {
  const invalid = (text: string) => new Failure('usage', `${file}: ${text}`);
  let config: unknown;
  try {
    // All fields are strings, even a user such as 007.
    config = parse(read(), {
      schema: 'failsafe',
      customTags: ['null'],
      merge: true,
      logLevel: 'error',
    });
  } catch (error) {
    throw invalid(getRootMessage(error).replace(/:?\n.*/s, ''));
  }
  if (config === null) return [];
  const { contexts, currentContext } = isObject(config) ? config : {};
  if (!Array.isArray(contexts)) throw invalid('contexts must be a list');
  const all = contexts.map((context: unknown, index) => {
    const path = `contexts[${index}]`;
    if (!isObject(context)) throw invalid(`${path} must have a name and a url`);
    const texts: Record<string, string> = {};
    for (const [field, value] of Object.entries(context)) {
      if (!contextFields.includes(field)) {
        throw invalid(`${path}.${field} is not one of ${contextFields.join(', ')}`);
      }
      if (typeof value !== 'string') throw invalid(`${path}.${field} must be a string`);
      texts[field] = value;
    }
    const { name, url } = texts;
    if (!name || !url) throw invalid(`${path} must have a name and a url`);
    parseBase(url, `${file}: ${path}.url`);
    return { ...texts, name, url };
  });
  if (currentContext === undefined) return all;
  const current = all.find(({ name }) => name === currentContext);
  if (current === undefined)
    throw invalid('currentContext names no context. Correct it, or delete that line.');
  return [current, ...all.filter((each) => each !== current)];
}

/** Includes the path, because a proxy can serve several installations on one host. */
export function toBase(text: string): string {
  const { origin, pathname } = new URL(text);
  return `${origin}${pathname.replace(/\/+$/, '')}`;
}

export function parseBase(text: string, source: string): string {
  const url = URL.parse(text);
  if (url !== null && /^https?:\/\//i.test(text) && !url.username && !url.password) {
    if (!/\/api\/v1\/?$/.test(url.pathname)) return toBase(text);
    throw new Failure('usage', `${source} must not end with /api/v1.`);
  }
  throw new Failure('usage', `${source} must be a URL such as https://windlass.example.com.`);
}

function findLocalUrl(checkout: string, env: Io['env']): string {
  const { makeOption, ports } = readLocalStack(checkout, env);
  const port = ports['api'];
  const command = `\`make run${makeOption}\``;
  if (port === 0) {
    const started = 'This command needs the API, but the local stack was started without it.';
    throw new Failure('unreachable', `${started} Add it with ${command}.`);
  }
  if (typeof port === 'number') return `http://127.0.0.1:${port}`;
  const message = `The local stack isn't running. Start it with ${command}.`;
  const compose =
    'For Docker Compose, set WINDLASS_URL=http://localhost:8000 and WINDLASS_USER=admin.';
  throw new Failure('unreachable', message, { notes: [compose] });
}
