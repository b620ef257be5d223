import { chooseProxy } from '@windlass/proxy';
import { Failure } from './failure.ts';
import type { Io } from './io.ts';

/** Null for a direct connection. @throws Failure if the variable isn't the address of a proxy */
export function findProxy(target: URL, env: Io['env']): URL | null {
  const proxy = chooseProxy(target, env);
  if (proxy.ok) return proxy.value;
  throw new Failure('usage', proxy.error);
}
