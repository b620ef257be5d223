/** Finds the local stack of a checkout. tools/stack writes its state file. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { isObject } from '@windlass/base';
import type { Io } from './io.ts';

/** `ports` is by component, and empty if the stack isn't running. As for make, STACK can also be set in .env. */
export function readLocalStack(checkout: string, env: Io['env']) {
  const dotEnv = join(checkout, '.env');
  const defaults = existsSync(dotEnv) ? parseEnv(readFileSync(dotEnv, 'utf8')) : {};
  const name = (env['STACK'] ?? defaults['STACK']) || 'default';
  const file = join(checkout, '.windlass', name, 'state.json');
  const ports: unknown = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')).plan?.ports : {};
  return { name, ports: isObject(ports) ? ports : {} };
}
