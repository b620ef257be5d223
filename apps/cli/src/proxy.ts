import { chooseProxy } from '@windlass/proxy';
import type { Target } from './config.ts';
import { Failure } from './failure.ts';
import type { Io } from './io.ts';

/** Null for a direct connection. @throws Failure if the variable isn't the address of a proxy */
export function findProxy(target: URL, env: Io['env']): URL | null {
  const proxy = chooseProxy(target, env);
  if (proxy.ok) return proxy.value;
  throw new Failure('usage', proxy.error);
}

export function withProxy(target: Target, env: Io['env']): Target {
  if (target.isLocalStack) return target;
  const proxy = findProxy(new URL(target.url), env);
  if (proxy === null) return target;
  const address = `${target.address} The proxy is ${proxy.host}; NO_PROXY lists the exceptions.`;
  return { ...target, proxy, address };
}
