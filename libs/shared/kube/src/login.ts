/** Loads a kubeconfig, or the service account of the pod. client-node does the authentication. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type Cluster, KubeConfig, loadYaml } from '@kubernetes/client-node';
import { decodeText } from '@windlass/base';
import { KubeconfigError, type KubeconfigSource } from './kubeconfig-source.ts';

export type ClusterLogin = {
  readonly config: KubeConfig;
  readonly cluster: Cluster;
  /** True if `config` caches the result of a plugin or token endpoint. */
  readonly keepsState: boolean;
};

/**
 * @param podRoot root of the pod's file system; empty except in tests
 * @throws {KubeconfigError}
 */
export function loadLogin(source: KubeconfigSource, podRoot: string): ClusterLogin {
  const { kubeconfigPath, context } = source;
  if (kubeconfigPath === null && context !== null) {
    throw new KubeconfigError(`context ${JSON.stringify(context)} needs a kubeconfig`);
  }
  const config = kubeconfigPath === null ? fromPod(podRoot) : fromFiles(kubeconfigPath);
  if (context !== null) config.setCurrentContext(context);
  const name = config.getCurrentContext();
  if (!name || config.getContextObject(name) === null) {
    const known = config.getContexts().map((each) => each.name);
    throw new KubeconfigError(
      `the kubeconfig has no context ${JSON.stringify(name ?? '')} (available: ${known.join(', ')})`,
    );
  }
  const cluster = config.getCurrentCluster();
  if (cluster === null) {
    throw new KubeconfigError(
      `the cluster of context ${JSON.stringify(name)} isn't in the kubeconfig`,
    );
  }
  const user = config.getCurrentUser();
  if (user?.impersonateUser) {
    throw new KubeconfigError('impersonation ("as" in the kubeconfig) is not supported');
  }
  if (cluster.proxyUrl && !/^https?:/.test(cluster.proxyUrl)) {
    throw new KubeconfigError('proxy-url: only http:// and https:// proxies are supported');
  }
  const keepsState = kubeconfigPath !== null && Boolean(user?.exec ?? user?.authProvider);
  return { config, cluster, keepsState };
}

function fromPod(podRoot: string): KubeConfig {
  const config = new KubeConfig();
  config.loadFromCluster(podRoot);
  const { server = '', caFile = '' } = config.getCurrentCluster() ?? {};
  if (!URL.canParse(server)) {
    throw new KubeconfigError('KUBECONFIG is not set, and this process is not running in a pod');
  }
  const folder = path.dirname(caFile);
  if (!existsSync(caFile) || !existsSync(path.join(folder, 'token'))) {
    throw new KubeconfigError(`can't read the service account in ${folder}`);
  }
  return config;
}

function fromFiles(kubeconfigPath: string): KubeConfig {
  const [first, ...others] = kubeconfigPath.split(path.delimiter).filter((file) => file !== '');
  if (first === undefined) throw new KubeconfigError('the path of the kubeconfig is empty');
  const config = readFile(first);
  // As in kubectl, the first file with a current context wins.
  for (const file of others) config.mergeConfig(readFile(file), Boolean(config.currentContext));
  return config;
}

function readFile(file: string): KubeConfig {
  const config = new KubeConfig();
  const folder = path.dirname(file);
  try {
    const parsed: KubeconfigFile = loadYaml(decodeText(readFileSync(file)));
    config.loadFromString(JSON.stringify(withTokenFiles(parsed, folder)));
  } catch (error) {
    throw new KubeconfigError(`the kubeconfig ${file} can't be read`, { cause: error });
  }
  config.makePathsAbsolute(folder);
  return config;
}

type KubeconfigFile = {
  readonly users?: readonly { readonly user?: { readonly tokenFile?: string } }[] | null;
};

/** The library uses another name for the field `tokenFile`. */
function withTokenFiles(parsed: KubeconfigFile, folder: string): object {
  const users = parsed.users?.map((entry) => {
    const tokenFile = entry.user?.tokenFile;
    if (tokenFile === undefined) return entry;
    return { ...entry, user: { ...entry.user, 'token-file': path.resolve(folder, tokenFile) } };
  });
  return { ...parsed, users };
}
