/** `make run ONLY=locks`: the systems that a stack can run without the rest of Windlass. Pure. */
import { makeCommand } from './print.ts';

/** Some of `locks` and `streams`. Null means all of Windlass. */
export type Only = readonly string[] | null;

export function hasSystem(only: Only, system: 'locks' | 'streams'): boolean {
  return only === null || only.includes(system);
}

/** What must run for a request, given that `make run` never stops a running system. */
export function addSystems(running: Only, requested: Only): Only {
  if (running === null || requested === null) return null;
  return [...new Set([...running, ...requested])];
}

export function hasAllSystems(running: Only, requested: Only): boolean {
  if (running === null) return true;
  return requested !== null && requested.every((system) => running.includes(system));
}

/** Says what a partial stack runs, and how to add the rest. */
export function describePartialStack(stack: string, only: readonly string[]): string {
  return `This stack runs only ${only.join(' and ')}. Add the rest with ${makeCommand(stack, 'run')}.`;
}
