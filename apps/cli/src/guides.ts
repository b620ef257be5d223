/** The end of every help text: links to the documents that the user's own API serves. */
import { guidePaths } from '@windlass/base';
import { readTarget, toBase } from './config.ts';
import { Failure } from './failure.ts';
import type { Io } from './io.ts';

export function formatGuides(env: Io['env'], contextName: string | undefined): string {
  const url = findUrl(env, contextName) ?? '<URL of Windlass>';
  return `
Guides:
  From Compose to a URL  ${url}${guidePaths.fromCompose}
  File format            ${url}${guidePaths.fileFormat}
`;
}

/** Null if the configuration is missing or invalid. Help must work in that case too. */
function findUrl(env: Io['env'], contextName: string | undefined): string | null {
  try {
    return toBase(readTarget(env, contextName).url);
  } catch (error) {
    if (error instanceof Failure) return null;
    throw error;
  }
}
