/** Reads what the preflight check of deployment-model needs, and runs it. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import {
  databaseNames,
  listReferences,
  type Preflight,
  type Proposal,
  preflight,
  type Reference,
  type Referenced,
  readRestored,
  type Surroundings,
  toMergedDeployment,
} from '@windlass/deployment-model';
import {
  type CallOptions,
  deployments,
  findObject,
  isDenied,
  type KubeClient,
} from '@windlass/kube';
import type { ConfigMap, PersistentVolumeClaim } from '@windlass/kube-model';
import { resources } from './cluster.ts';

export type PreflightSources = {
  readonly kube: Pick<KubeClient, 'get' | 'listAll' | 'listMetadata'>;
  readonly readDatabases: (
    names: readonly string[],
    from: string,
  ) => Promise<Surroundings['databases']>;
  readonly findHealthySpec: (request: string) => Promise<Surroundings['healthySpec']>;
};

/** Without an answer, a reference is unknown. Other errors end the attempt, which is repeated. */
function ignoreDenial(error: unknown): undefined {
  if (!isDenied(error)) throw error;
}

/**
 * Checks deployments of one namespace. Each object is read once, and only if a spec refers to it.
 *
 * @param known for the periodic check: objects by UID and version. With it, each kind costs one
 *   list of metadata, and only the objects that have changed are read
 * @returns the check, which throws KubeError
 */
export function createPreflight(
  { kube, readDatabases, findHealthySpec }: PreflightSources,
  scope: CallOptions & { readonly namespace: string },
  known?: Map<string, Referenced | null>,
): (proposal: Proposal) => Promise<Preflight> {
  const objects = new Map<string, Referenced | null | undefined>();
  const lists: { [Kind in Reference['kind']]?: ReturnType<typeof kube.listMetadata> } = {};
  let neighbors: Surroundings['neighbors'] | undefined;
  const get = async ({ kind, name }: Reference) => {
    const object = await findObject(kube, resources[kind], { ...scope, name }).catch(ignoreDenial);
    if (object !== undefined) return object && toReferenced(object);
    // With `rbac.databases` alone, a worker may list Secrets, but not get them.
    const selected = { ...scope, fieldSelector: `metadata.name=${name}` };
    return (await kube.listAll(resources[kind], selected)).items.map(toReferenced)[0] ?? null;
  };
  const read = async ({ kind, name }: Reference) => {
    if (!known) return get({ kind, name });
    lists[kind] ??= kube.listMetadata(resources[kind], scope);
    const { metadata } = (await lists[kind]).find((each) => each.metadata.name === name) ?? {};
    if (metadata === undefined) return null;
    const version = `${metadata.uid} ${metadata.resourceVersion}`;
    const object = known.get(version) ?? (await get({ kind, name }));
    known.set(version, object);
    return object;
  };
  return async (proposal) => {
    const { spec, patch, identity } = proposal.change;
    const next = toMergedDeployment(proposal.state.deployment, proposal.calls);
    const databases = await readDatabases(databaseNames(spec), scope.namespace);
    for (const each of listReferences(spec, next, databases)) {
      const key = `${each.kind}/${each.name}`;
      if (!objects.has(key)) objects.set(key, await read(each).catch(ignoreDenial));
      if (each.kind === 'PersistentVolumeClaim')
        neighbors ??= (await kube.listAll(deployments, scope).catch(ignoreDenial))?.items ?? [];
    }
    return preflight(proposal, {
      objects,
      neighbors: neighbors ?? [],
      databases,
      healthySpec: readRestored(patch) ? await findHealthySpec(identity.requestId) : null,
      nowMs: Date.now(),
    });
  };
}

export function toReferenced(object: ConfigMap & PersistentVolumeClaim): Referenced {
  const { metadata, data = {}, binaryData, spec } = object;
  return {
    keys: Object.keys({ ...data, ...binaryData }),
    isDeleting: metadata.deletionTimestamp !== undefined,
    accessModes: spec?.accessModes,
    certificate: parsePair(data['tls.crt'], data['tls.key']),
  };
}

/** Undefined unless the key belongs to the certificate. Both are PEM, in base64. */
function parsePair(certificate = '', key = ''): X509Certificate | undefined {
  try {
    const parsed = new X509Certificate(atob(certificate));
    return parsed.checkPrivateKey(createPrivateKey(atob(key))) ? parsed : undefined;
  } catch {
    return undefined;
  }
}
