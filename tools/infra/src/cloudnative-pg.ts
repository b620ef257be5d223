/**
 * Compiles the CloudNativePG operator on demand, because most users never need it. It has a
 * separate Go module, ../cloudnative-pg, because it needs newer Kubernetes packages.
 */
import { chmodSync, cpSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Build, BuildError, compile, sourceDir } from './build.ts';
import type { BuildOptions } from './ensure.ts';
import { ensureOwnModule } from './own-module.ts';

export type CloudNativePgBuild = {
  /** The operator's program. */
  readonly manager: string;
  /** YAML files with one resource definition each. */
  readonly definitionsDir: string;
  /** YAML file with its webhook configurations. */
  readonly webhooksFile: string;
};

const operator = { name: 'cloudnative-pg', shortName: 'cnpg', fill };
const goModule = 'github.com/cloudnative-pg/cloudnative-pg';

/** @throws BuildError with instructions */
export async function ensureCloudNativePg(options: BuildOptions): Promise<CloudNativePgBuild> {
  const folder = await ensureOwnModule(operator, options);
  return {
    manager: join(folder, 'bin/manager'),
    definitionsDir: join(folder, 'definitions'),
    webhooksFile: join(folder, 'webhooks/manifests.yaml'),
  };
}

async function fill(build: Build): Promise<void> {
  await compile(build, new Map([[`${goModule}/cmd/manager`, ['manager']]]), '-s -w');
  const sources = await sourceDir(build, goModule);
  copyYaml(join(sources, 'config/crd/bases'), join(build.folder, 'definitions'));
  copyYaml(join(sources, 'config/webhook'), join(build.folder, 'webhooks'));
}

/** These files are needed at run time, when the module cache may be gone. */
function copyYaml(source: string, target: string): void {
  const files = readdirSync(source).filter((file) => file.endsWith('.yaml'));
  if (files.length === 0) throw new BuildError(`${goModule} has no YAML in ${source} any more`);
  mkdirSync(target, { recursive: true });
  for (const file of files) {
    cpSync(join(source, file), join(target, file));
    // The module cache is read-only, and so are copies of its files.
    chmodSync(join(target, file), 0o644);
  }
}
