/** The console runs in browsers. So it may only import the API client and pure packages of ours. */
import { isBuiltin } from 'node:module';
import type { Finding } from '../finding.ts';
import { importsOf } from '../imports.ts';
import type { ParsedModule } from '../syntax.ts';
import type { Workspace } from '../workspace.ts';
import { Kind, kindOf } from './import-rule.ts';

/** @param module no test or script: those run in Node.js */
export function browserFindings(module: ParsedModule, workspace: Workspace): readonly Finding[] {
  if (!module.path.startsWith('apps/console/src/')) return [];
  return importsOf(module).flatMap(({ specifier, line }) => {
    if (specifier === null || runsInBrowsers(specifier, workspace)) return [];
    const message = `the console may only import api-client and pure packages, not ${specifier}`;
    return [{ path: module.path, line, message }];
  });
}

function runsInBrowsers(specifier: string, { projects }: Workspace): boolean {
  const target = projects.find(({ name }) => `${specifier}/`.startsWith(`${name}/`));
  if (target === undefined) return !isBuiltin(specifier);
  const kind = kindOf(target);
  return target.name === '@windlass/api-client' || kind === Kind.Base || kind === Kind.Pure;
}
