/** The tokens that `windlass login` has saved for a context, and their renewal. */
import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Io } from '../io.ts';
import { assertPrivate, withLock, writePrivate } from './files.ts';
import type { Tokens } from './provider.ts';

/** The name depends on the URL, so a context whose URL was edited has no login. */
export function getLoginFile(configFile: string, context: string, baseUrl: string): string {
  return join(dirname(configFile), 'logins', `${hash('sha256', `${baseUrl} ${context}`)}.json`);
}

/** Null if there is no such login, or its file is damaged. */
export function readLogin(file: string): Tokens | null {
  if (!existsSync(file)) return null;
  assertPrivate(file);
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return null;
  }
}

/**
 * Returns the access token, after renewing it if necessary. Providers end a login whose refresh
 * token is used twice, so only one command at a time renews it.
 */
export async function getAccessToken(file: string, io: Io): Promise<string> {
  const first = readLogin(file);
  if (!isDue(first)) return first?.accessToken ?? '';
  return withLock(file, async () => {
    const saved = readLogin(file);
    if (saved === null || !isDue(saved)) return saved?.accessToken ?? '';
    const renewed = await (await import('./provider.ts')).refresh(saved, io);
    writePrivate(file, JSON.stringify(renewed));
    return renewed.accessToken;
  });
}

function isDue(tokens: Tokens | null): boolean {
  return tokens?.renewal !== undefined && Date.now() >= tokens.renewal.dueAtMs;
}
