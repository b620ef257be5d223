/** Deployments of other projects, as test data. They aren't in this repository: see the README. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Deployment } from '@windlass/kube-model';
import { parseAllDocuments } from 'yaml';

/** A Deployment, in the form that a Kubernetes client creates. */
export type PublicDeployment = Required<Pick<Deployment, 'spec'>> & {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'Deployment';
  readonly metadata: Deployment['metadata'] & { readonly name: string };
};

/**
 * The Deployments of the YAML files in the folder `PUBLIC_MANIFESTS`, or none if it isn't set. Each
 * has a unique name and no namespace. It has no replicas either, because the Secrets, volume claims
 * and service accounts of its pods don't exist. Kubernetes still creates a ReplicaSet for each template.
 *
 * @throws Error if the folder has no Deployments
 */
export function readPublicDeployments(): readonly PublicDeployment[] {
  const folder = process.env['PUBLIC_MANIFESTS'] ?? '';
  if (folder === '') return [];
  const found = globSync(join(folder, '*.{yaml,yml}'))
    .toSorted()
    .flatMap((file) => parseAllDocuments(readFileSync(file, 'utf8'), { version: '1.1' }))
    .map((document): PublicDeployment | null => document.toJS())
    .filter((object): object is PublicDeployment => object?.kind === 'Deployment');
  if (found.length === 0) throw new Error(`PUBLIC_MANIFESTS: ${folder} has no Deployments`);
  return found.map(({ metadata: { namespace: _namespace, ...metadata }, ...rest }, index) => ({
    ...rest,
    metadata: { ...metadata, name: `${metadata.name}-${index}` },
    spec: { ...rest.spec, replicas: 0 },
  }));
}
