/**
 * Preloaded into each app with `--import`. Lists the files that the process loads, which shows
 * whose code it runs. `/info` can't: two commits often have the same version number.
 */
import { openSync, writeSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';

const list = openSync(process.env['REPORT_FILE'] ?? '', 'a');

registerHooks({
  resolve: (specifier, context, next) => {
    const resolved = next(specifier, context);
    if (resolved.url.startsWith('file:')) writeSync(list, `${fileURLToPath(resolved.url)}\n`);
    return resolved;
  },
});
