/**
 * The pinned programs, and the folders for them. tools/infra builds into these folders, and
 * binaries.ts looks for the programs there.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The Go module that pins the programs. */
export const infraModuleDir = fileURLToPath(
  new URL('../../../../../tools/infra/', import.meta.url),
);

/**
 * Each part is built separately, into its own folder. A start needs NATS within a minute,
 * Kubernetes takes ten minutes, and most users never need the others.
 */
export const infraParts = ['nats', 'kubernetes', 'grpcurl', 'helm', 'helm3'] as const;
export type InfraPart = (typeof infraParts)[number];

/**
 * Programs of one package share a binary. It decides by the name of its link which program it is.
 */
const controlPlane = { part: 'kubernetes', goPackage: './kubernetes' } as const;

const programs = {
  'nats-server': { part: 'nats', goPackage: 'github.com/nats-io/nats-server/v2' },
  etcd: controlPlane,
  'kube-apiserver': controlPlane,
  'kube-controller-manager': controlPlane,
  'kube-scheduler': controlPlane,
  kubectl: controlPlane,
  kwok: controlPlane,
  grpcurl: { part: 'grpcurl', goPackage: 'github.com/fullstorydev/grpcurl/cmd/grpcurl' },
  helm: { part: 'helm', goPackage: 'helm.sh/helm/v4/cmd/helm' },
  helm3: { part: 'helm3', goPackage: 'helm.sh/helm/v3/cmd/helm' },
} as const satisfies Record<string, { readonly part: InfraPart; readonly goPackage: string }>;

export type ProgramName = keyof typeof programs;

export const programNames = Object.keys(programs).filter(isProgram);

export function isProgram(name: string): name is ProgramName {
  return Object.hasOwn(programs, name);
}

export function partOf(program: ProgramName): InfraPart {
  return programs[program].part;
}

/** The Go packages of a part, with the programs in each. */
export function packagesOf(part: InfraPart): ReadonlyMap<string, readonly ProgramName[]> {
  const own = programNames.filter((name) => partOf(name) === part);
  return Map.groupBy(own, (name) => programs[name].goPackage);
}

/** KWOK's stages to copy next to the programs, from kustomize/stage in its module. */
export const kwokStageDirs = [
  'node/fast',
  'node/heartbeat-with-lease',
  'pod/chaos',
  'pod/general',
] as const;

/** The version of a module in go.mod. Ignores `replace` directives. */
export function pinnedVersion(goMod: string, module: string): string {
  const line = goMod.split('\n').find((each) => each.trim().startsWith(`${module} v`));
  const version = line?.trim().split(' ')[1];
  if (version === undefined) throw new Error(`go.mod requires no ${module}`);
  return version;
}

/**
 * Flags for `go build -ldflags`: they omit symbol tables, and add the versions as in release
 * builds. Without a version, an API server reports v0.0.0-master, and clients reject it.
 */
export function linkerFlags(goMod: string): string {
  const kubernetes = pinnedVersion(goMod, 'k8s.io/kubernetes');
  const [major, minor] = kubernetes.slice(1).split('.');
  const stamps = {
    'k8s.io/component-base/version.gitVersion': kubernetes,
    'k8s.io/component-base/version.gitMajor': major,
    'k8s.io/component-base/version.gitMinor': minor,
    'helm.sh/helm/v4/internal/version.version': pinnedVersion(goMod, 'helm.sh/helm/v4'),
    'helm.sh/helm/v3/internal/version.version': pinnedVersion(goMod, 'helm.sh/helm/v3'),
    'main.version': pinnedVersion(goMod, 'github.com/fullstorydev/grpcurl'),
  };
  return ['-s -w', ...Object.entries(stamps).map(([name, value]) => `-X ${name}=${value}`)].join(
    ' ',
  );
}

/** A hash of everything that the built programs depend on. If it changes, they are built again. */
export function pinsHash(moduleDir: string = infraModuleDir): string {
  const goFiles = readdirSync(moduleDir, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.go') && !file.includes('node_modules'))
    .sort();
  const hash = createHash('sha256');
  for (const file of ['go.mod', 'go.sum', 'go-flags.mjs', ...goFiles]) {
    hash
      .update(`${file}\0`)
      .update(readFileSync(join(moduleDir, file)))
      .update('\0');
  }
  hash.update(linkerFlags(readFileSync(join(moduleDir, 'go.mod'), 'utf8')));
  hash.update([JSON.stringify(programs), ...kwokStageDirs, process.platform, process.arch].join());
  return hash.digest('hex').slice(0, 16);
}

/**
 * The folder for caches, according to the XDG base directory specification. A relative path is
 * ignored.
 */
export function cacheDir(env: NodeJS.ProcessEnv = process.env): string {
  const configured = env['XDG_CACHE_HOME'];
  const base =
    configured !== undefined && isAbsolute(configured) ? configured : join(homedir(), '.cache');
  return join(base, 'windlass');
}

/**
 * The folder of a part, even if it isn't built yet. It contains `bin/`, and `stages/` for
 * Kubernetes.
 */
export function infraDir(part: InfraPart, env: NodeJS.ProcessEnv = process.env): string {
  return join(cacheDir(env), `infra-${part}-${pinsHash()}`);
}
