/** A node with a small disk as its data folder. It enters the disk's namespace (small-disk.ts). */
import { fileURLToPath } from 'node:url';
import { enterVariable } from './small-disk.ts';

const enter = process.env[enterVariable];
if (enter === undefined) {
  await import('../main.ts');
} else {
  const args: unknown = JSON.parse(enter);
  if (!Array.isArray(args)) throw new Error(`${enterVariable} is not a list`);
  const main = fileURLToPath(new URL('../main.ts', import.meta.url));
  const command = ['env', 'nsenter', ...args.map(String), process.execPath, main];
  process.execve?.('/usr/bin/env', command, process.env);
}
