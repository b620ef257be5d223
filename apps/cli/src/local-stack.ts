/** Finds the local stack of a checkout. tools/stack writes its state file. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { isObject } from '@windlass/base';
import type { Io } from './io.ts';

type LocalStack = {
  /** What selects the stack in a make command, such as ` STACK=b`. Empty for the default stack. */
  readonly makeOption: string;
  /** By component, with 0 for those that weren't started. Empty if the stack has never run. */
  readonly ports: Readonly<Record<string, unknown>>;
};

/** STACK selects the stack. As with make, it can be set in the environment or in .env. */
export function readLocalStack(checkout: string, env: Io['env']): LocalStack {
  const dotEnv = join(checkout, '.env');
  const defaults = existsSync(dotEnv) ? parseEnv(readFileSync(dotEnv, 'utf8')) : {};
  const name = (env['STACK'] ?? defaults['STACK']) || 'default';
  const file = join(checkout, '.windlass', name, 'state.json');
  const ports: unknown = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')).plan?.ports : {};
  const makeOption = name === 'default' ? '' : ` STACK=${name}`;
  return { makeOption, ports: isObject(ports) ? ports : {} };
}
