/** The messages between an owner and its keeper; see keeper.ts. */

export type ProcessSpec = {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly workDir: string;
  /** The output is appended to this file. */
  readonly logFile: string;
  /** Contains the pid while the process runs; see leftovers.ts. */
  readonly pidFile: string;
  /** Run as this user instead of the owner's user. Only root can do this. */
  readonly user?: { readonly uid: number; readonly gid: number };
};

export type ToKeeper =
  | { readonly kind: 'start'; readonly id: number; readonly spec: ProcessSpec }
  | { readonly kind: 'signal'; readonly id: number; readonly signal: NodeJS.Signals }
  /** Acknowledged with `signalled` when all processes of the tree got the signal. */
  | { readonly kind: 'signal-tree'; readonly id: number; readonly signal: NodeJS.Signals }
  /** Deletes the folder if the owner exits without sending `release`. */
  | { readonly kind: 'hold'; readonly folder: string }
  | { readonly kind: 'release'; readonly folder: string };

export type FromKeeper =
  | { readonly kind: 'started'; readonly id: number; readonly pid: number }
  | { readonly kind: 'failed'; readonly id: number; readonly reason: string }
  | { readonly kind: 'signalled'; readonly id: number }
  | {
      readonly kind: 'exited';
      readonly id: number;
      readonly code: number | null;
      readonly signal: NodeJS.Signals | null;
    };
