/** Finds the browser for the console's tests. Nothing is downloaded. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** The program in `CHROMIUM`, or else Chromium on the PATH. Null if there is none. */
export function findChromium(): string | null {
  const { CHROMIUM: given = '', PATH: path = '' } = process.env;
  // If it is wrong, the start fails, instead of the tests being skipped.
  if (given !== '') return given;
  const files = ['chromium', 'chromium-browser'].flatMap((name) =>
    path.split(delimiter).map((folder) => join(folder, name)),
  );
  return files.find((file) => existsSync(file)) ?? null;
}
