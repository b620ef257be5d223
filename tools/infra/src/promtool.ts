/** Compiles Prometheus' promtool, which tests the alerts of deploy/observability. */
import { join } from 'node:path';
import { type Build, compile } from './build.ts';
import type { BuildOptions } from './ensure.ts';
import { ensureOwnModule } from './own-module.ts';

const goPackage = 'github.com/prometheus/prometheus/cmd/promtool';
/** Leaves out service discovery, with the clients of many cloud providers. */
const tags = ['remove_all_sd'];

/**
 * Returns the path of the program.
 *
 * @throws BuildError with instructions
 */
export async function ensurePromtool(options: BuildOptions): Promise<string> {
  const folder = await ensureOwnModule({ name: 'promtool', shortName: 'promtool', fill }, options);
  return join(folder, 'bin/promtool');
}

function fill(build: Build): Promise<void> {
  return compile({ ...build, tags }, new Map([[goPackage, ['promtool']]]), '-s -w');
}
