/** Everything that a command uses of its process. main.ts connects it, and tests replace it. */
export type Io = {
  readonly version: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  readonly readStdin: () => Promise<Uint8Array>;
  /** Whether stdout is a terminal. */
  readonly isTerminal: boolean;
  /** Asks on stderr, and returns the answer. Null if there is no terminal to ask. */
  readonly prompt: ((question: string) => Promise<string>) | null;
  /** Ctrl+C prints the text before it ends the process, until the returned function is called. */
  readonly onInterrupt: (text: string) => () => void;
};

export const formats = ['json', 'yaml', 'name'] as const;

/** The options that every command has. */
export type CommonOptions = {
  readonly context?: string;
  readonly output?: (typeof formats)[number];
};
