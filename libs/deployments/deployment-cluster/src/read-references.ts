/** Reads the objects that a spec refers to, such as Secrets, for the preflight check. */
import {
  findHolder,
  isOperatorAccount,
  isPoolCredential,
  type ObjectName,
  type Referenced,
} from '@windlass/deployment-model';
import { findObject, isDenied, type KubeClient } from '@windlass/kube';
import type { ConfigMap, KubeObject, PersistentVolumeClaim } from '@windlass/kube-model';
import { parseKeyPair } from './certificates.ts';
import { indexByName, type ObjectsByName } from './list-namespace.ts';
import { type NamespaceScope, resources } from './resources.ts';

type Reader = Pick<KubeClient, 'get' | 'listAll' | 'listMetadata'>;

/** The objects that were read earlier, by UID and resource version. */
export type ReferenceCache = Map<string, Referenced | null>;

/**
 * Returns a function that reads an object, or returns null if the object doesn't exist.
 *
 * @param cache with it, each kind costs one list of metadata, and only changed objects are read
 */
export function createReferenceReader(
  kube: Reader,
  scope: NamespaceScope,
  cache?: ReferenceCache,
): (reference: ObjectName) => Promise<Referenced | null> {
  if (cache === undefined) return (reference) => readReferenced(kube, reference, scope);

  const metadataLists = new Map<ObjectName['kind'], Promise<ObjectsByName<KubeObject>>>();
  return async (reference) => {
    const { kind, name } = reference;
    const list = metadataLists.getOrInsertComputed(kind, () =>
      kube.listMetadata(resources[kind], scope).then(indexByName),
    );
    const listed = (await list).get(name);
    if (listed === undefined) return null;

    const version = `${listed.metadata.uid} ${listed.metadata.resourceVersion}`;
    const object = cache.get(version) ?? (await readReferenced(kube, reference, scope));
    cache.set(version, object);
    return object;
  };
}

async function readReferenced(
  kube: Reader,
  { kind, name }: ObjectName,
  scope: NamespaceScope,
): Promise<Referenced | null> {
  const resource = resources[kind];
  try {
    const object = await findObject(kube, resource, { ...scope, name });
    return object === null ? null : toReferenced(object);
  } catch (error) {
    if (!isDenied(error)) throw error;
  }
  // With `rbac.databases` alone, a worker may list Secrets, but not get them.
  const { items } = await kube.listAll(resource, {
    ...scope,
    fieldSelector: `metadata.name=${name}`,
  });
  const [listed] = items;
  return listed === undefined ? null : toReferenced(listed);
}

/** Keeps what the check needs to know about an object. That includes no value of a Secret. */
export function toReferenced(object: ConfigMap & PersistentVolumeClaim): Referenced {
  const { metadata, data = {}, binaryData, spec } = object;
  return {
    keys: Object.keys({ ...data, ...binaryData }),
    isDeleting: metadata.deletionTimestamp !== undefined,
    belongsToOperator: isOperatorAccount(metadata),
    holder: findHolder(object),
    isPoolCredential: isPoolCredential(object),
    tokenAccount: metadata.annotations?.['kubernetes.io/service-account.name'],
    claimSpec: spec,
    certificate: parseKeyPair(decode(data['tls.crt']), decode(data['tls.key'])),
    certificateName: metadata.annotations?.['cert-manager.io/certificate-name'],
    issuerName: metadata.annotations?.['cert-manager.io/issuer-name'],
    hasOwner: metadata.ownerReferences !== undefined,
  };
}

/** Unlike `atob`, this doesn't throw for the plain text of a ConfigMap. */
function decode(base64 = ''): string {
  return Buffer.from(base64, 'base64').toString();
}
