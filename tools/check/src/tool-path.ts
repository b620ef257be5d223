import { delimiter, join } from 'node:path';

/** An environment that prefers the repository's own tools, including Node.js. */
export function toolEnvironment(root: string): Readonly<Record<string, string>> {
  const bin = join(root, 'node_modules', '.bin');
  return { PATH: `${bin}${delimiter}${process.env['PATH'] ?? ''}` };
}
