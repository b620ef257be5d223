/** Adds the proxy to a target. It isn't in config.ts, so that `--help` loads no HTTP modules. */
import type { Target } from './config.ts';
import type { Io } from './io.ts';
import { findProxy } from './proxy.ts';

export function withProxy(target: Target, env: Io['env']): Target {
  if (target.isLocalStack) return target;
  const proxy = findProxy(new URL(target.url), env);
  if (proxy === null) return target;
  const address = `${target.address} The proxy is ${proxy.host}; NO_PROXY lists the exceptions.`;
  return { ...target, proxy, address };
}
