/** What all server components have in common. */

import { identify, type ServerProcess } from '@windlass/testkit';
import { getLogFile, type StackFolder } from '../state/folder.ts';
import { type Component, describeExit, type Instance } from '../supervisor/component.ts';

export function server(name: string, port: number | null, logFile: string) {
  return {
    name,
    after: [] as readonly string[],
    port,
    logFile,
    runs: 'always' as const,
    external: false,
  };
}

/** A component for the user's own server. It is never started or stopped. */
export function external(name: string, folder: StackFolder): Component {
  return {
    ...server(name, null, getLogFile(folder, name)),
    external: true,
    launch: () =>
      Promise.resolve({
        process: null,
        exited: new Promise(() => undefined),
        stop: () => Promise.resolve(),
      }),
    probe: () => Promise.resolve(null),
  };
}

export function toInstance(process: ServerProcess): Instance {
  return {
    process: identify(process.pid),
    exited: process.exited.then(({ code, signal }) => ({
      clean: code === 0,
      reason: describeExit(code, signal),
    })),
    stop: async () => {
      await process.stop();
    },
  };
}
