import type { Readable, Writable } from 'node:stream';
import type { ReadStream, WriteStream } from 'node:tty';

/** A command's access to its process. main.ts provides it, and tests replace it. */
export type Io = {
  readonly version: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /** Unfiltered bytes. Only terminals have the optional members. */
  readonly streams: {
    readonly stdin: Readable & Partial<Pick<ReadStream, 'setRawMode'>>;
    readonly stdout: Writable & Partial<Pick<WriteStream, 'columns' | 'rows'>>;
  };
  /** Whether stdout is a terminal. */
  readonly isTerminal: boolean;
  /** Prompts on stderr, and returns the user's input. Null without a terminal. */
  readonly prompt: ((question: string, options?: { isHidden: true }) => Promise<string>) | null;
  /** From now on, the process continues even if stdout is closed. */
  readonly beginChange: () => void;
  /** On SIGINT or SIGTERM, prints the text that `finish` returns, and exits. Returns a function that cancels this. */
  readonly onInterrupt: (finish: () => Promise<string>) => () => void;
};

export const formats = ['json', 'yaml', 'name'] as const;

/** The options that every command has. */
export type CommonOptions = {
  readonly context?: string;
  readonly namespace?: string;
  /** NAME or POOL/NAME. */
  readonly preview?: string;
  /** Only the commands that can replace or delete pods have it. */
  readonly acceptRisk?: true;
  readonly output?: (typeof formats)[number];
};
