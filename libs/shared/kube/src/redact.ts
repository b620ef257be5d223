/** Removes the values of Secrets that a container runtime quotes in its errors. */
import { isObject } from '@windlass/base';
import type { Resource } from './resources.ts';

/** Each runtime and version has its own text. Some cut it off before the NUL byte. */
const quotesVariable = /\\x00|\\u0000|\0|invalid environment|environment variable.*\bnull?\b/i;
/** Probes and programs can print binary data too, which isn't a variable. */
const isFromRuntime =
  /\bOCI\b|\b(?:runc|crun|containerd)\b|container (?:create|init|process)|invalid environment variable/;
const replacement =
  "the container can't start, because an environment variable has a NUL byte. Mount binary values as files. (The runtime's message is hidden, because it can contain the value.)";

/** Changes the messages of a pod or an event in place, before anything else can read them. */
export function redact<Kind>({ kind }: Resource, object: Kind): Kind {
  if (isObject(object) && (kind === 'Pod' || kind === 'Event'))
    redactMessages(kind === 'Pod' ? object['status'] : object);
  return object;
}

function redactMessages(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  for (const [key, member] of Object.entries(value)) {
    if (key !== 'message') redactMessages(member);
    else if (isFromRuntime.test(member) && quotesVariable.test(member))
      Object.assign(value, { message: replacement });
  }
}
