/**
 * The pinned programs, where they come from, and their folders. tools/infra fills these folders, and
 * binaries.ts looks for the programs there.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { required } from '@windlass/base';

/** The Go module that pins the programs. */
export const infraModuleDir = fileURLToPath(
  new URL('../../../../../tools/infra/', import.meta.url),
);

/** A part is a group of programs that are installed or compiled together, when they are needed. */
const programs = {
  nats: ['nats-server'],
  postgres: ['postgres', 'initdb'],
  kubernetes: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubectl'],
  // After Kubernetes: if that is compiled too, most packages of these two are compiled already.
  kwok: ['etcd', 'kwok'],
  grpcurl: ['grpcurl'],
  helm: ['helm'],
  helm3: ['helm3'],
  cnpg: ['manager'],
  barman: ['barman-plugin'],
  oauth2: ['oauth2-proxy'],
} as const;

export type InfraPart = keyof typeof programs;
export type ProgramName = (typeof programs)[InfraPart][number];

export type GoSource = {
  /** The main package of each program. Programs with the same package share a binary. */
  readonly packages: readonly string[];
  /** The folder of its go.mod in tools/infra, if it needs other versions than the main module. */
  readonly ownModule?: string;
  /** YAML files that are needed at run time: target folders, each with its folder in the module. */
  readonly yaml?: { readonly module: string; readonly folders: Readonly<Record<string, string>> };
};

/** The file in tools/infra that pins the programs from conda-forge. */
export const condaFile = 'environment.yml';

const kwokStages = ['node/fast', 'node/heartbeat-with-lease', 'pod/chaos', 'pod/general'];

export const pinnedParts: Readonly<
  Record<InfraPart, { readonly conda?: string; readonly go?: GoSource }>
> = {
  nats: { go: { packages: ['github.com/nats-io/nats-server/v2'] } },
  postgres: { conda: condaFile },
  kubernetes: { conda: condaFile, go: { packages: programs.kubernetes.map(() => './kubernetes') } },
  kwok: {
    go: {
      packages: ['go.etcd.io/etcd/server/v3', 'sigs.k8s.io/kwok/cmd/kwok'],
      yaml: {
        module: 'sigs.k8s.io/kwok',
        folders: Object.fromEntries(
          kwokStages.map((stage) => [`stages/${stage}`, `kustomize/stage/${stage}`]),
        ),
      },
    },
  },
  grpcurl: { conda: condaFile, go: { packages: ['github.com/fullstorydev/grpcurl/cmd/grpcurl'] } },
  helm: { conda: condaFile, go: { packages: ['helm.sh/helm/v4/cmd/helm'] } },
  helm3: { conda: 'environment-helm3.yml', go: { packages: ['helm.sh/helm/v3/cmd/helm'] } },
  cnpg: {
    go: {
      packages: ['github.com/cloudnative-pg/cloudnative-pg/cmd/manager'],
      ownModule: 'cloudnative-pg',
      yaml: {
        module: 'github.com/cloudnative-pg/cloudnative-pg',
        folders: { definitions: 'config/crd/bases', webhooks: 'config/webhook' },
      },
    },
  },
  barman: {
    go: {
      packages: ['github.com/cloudnative-pg/plugin-barman-cloud/cmd/manager'],
      ownModule: 'barman-cloud',
    },
  },
  oauth2: { conda: 'environment-oauth2-proxy.yml' },
};

export const infraParts = Object.keys(programs).filter(
  (name): name is InfraPart => name in programs,
);

/** These parts are only installed on demand, and never come from the PATH. */
export const optionalParts: readonly InfraPart[] = ['cnpg', 'barman', 'oauth2'];

export function listPrograms(part: InfraPart): readonly ProgramName[] {
  return programs[part];
}

export function getInfraPart(program: ProgramName): InfraPart {
  return required(
    infraParts.find((part) => listPrograms(part).includes(program)),
    `the part of ${program}`,
  );
}

/** The version of a module in go.mod. Ignores `replace` directives. */
export function pinnedVersion(goMod: string, module: string): string {
  const line = goMod.split('\n').find((each) => each.trim().startsWith(`${module} v`));
  const version = line?.trim().split(' ')[1];
  if (version === undefined) throw new Error(`go.mod doesn't require ${module}`);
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

/** A hash of everything that the build of a part depends on. If it changes, it is built again. */
export function pinsHash(part: InfraPart, infraFolder: string = infraModuleDir): string {
  const { go } = pinnedParts[part];
  const read = (...path: readonly string[]) => readFileSync(join(infraFolder, ...path), 'utf8');
  const module = go?.ownModule ?? '';
  return hash([
    JSON.stringify(go ?? null),
    read(module, 'go.mod'),
    read(module, 'go.sum'),
    read('go-flags.mjs'),
    module === '' ? linkerFlags(read('go.mod')) : '',
    part === 'kubernetes' ? read('kubernetes/main.go') : '',
  ]);
}

function hash(texts: readonly string[]): string {
  const all = [...texts, process.platform, process.arch].join('\0');
  return createHash('sha256').update(all).digest('hex').slice(0, 16);
}

/** The cache folder, following the XDG base directory specification. */
export function cacheDir(env: NodeJS.ProcessEnv = process.env): string {
  const configured = env['XDG_CACHE_HOME'];
  const base =
    configured !== undefined && isAbsolute(configured) ? configured : join(homedir(), '.cache');
  return join(base, 'windlass');
}

/** The folder of a compiled part, even if it isn't built yet. It contains `bin/`. */
export function infraDir(part: InfraPart, env: NodeJS.ProcessEnv = process.env): string {
  return join(cacheDir(env), `infra-${part}-${pinsHash(part)}`);
}

/**
 * The folder of a conda environment, even if it isn't installed yet. An environment only works
 * where it was created, so a cache that was moved gets a new one.
 */
export function condaPrefix(file: string, env: NodeJS.ProcessEnv = process.env): string {
  const pins = readFileSync(join(infraModuleDir, file), 'utf8');
  return join(cacheDir(env), `infra-conda-${hash([pins, cacheDir(env)])}`);
}

/** An environment is complete if it has this file. */
export const condaMarker = 'complete';
