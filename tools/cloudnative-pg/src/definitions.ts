/** Installs what the operator's own manifests would install: resource definitions and webhooks. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pause } from '@windlass/base';
import type { KubeClient, KubeInput, Resource } from '@windlass/kube';
import type { CustomResourceDefinition } from '@windlass/kube-model';
import { parse, parseAllDocuments } from 'yaml';
import { fieldManager } from './cluster.ts';

const definitions: Resource = {
  group: 'apiextensions.k8s.io',
  version: 'v1',
  plural: 'customresourcedefinitions',
  kind: 'CustomResourceDefinition',
  namespaced: false,
};

const toWebhookResource = (kind: string): Resource => ({
  group: 'admissionregistration.k8s.io',
  version: 'v1',
  plural: `${kind.toLowerCase()}s`,
  kind,
  namespaced: false,
});

const servedPollMs = 100;
const owned = { fieldManager, force: true } as const;

export function readDefinitions(folder: string): readonly CustomResourceDefinition[] {
  return readdirSync(folder).map((file) => parse(readFileSync(join(folder, file), 'utf8')));
}

/**
 * Creates the definitions, and waits until the API server serves all of them. The operator exits if
 * one is missing.
 */
export async function installDefinitions(
  kube: KubeClient,
  installed: readonly CustomResourceDefinition[],
  signal: AbortSignal,
): Promise<void> {
  // If an API server was stopped while it installed a definition, it only continues when the
  // definition changes.
  const appliedAt = { 'stand-in.windlass.dev/applied-at': new Date().toISOString() };
  for (const each of installed) {
    const annotations = { ...each.metadata.annotations, ...appliedAt };
    const metadata = { ...each.metadata, annotations };
    await kube.apply(definitions, { ...each, metadata }, { ...owned, signal });
  }
  for (const { spec } of installed) {
    const { group, names, scope } = spec;
    const kind = { ...names, group, version: 'v1', namespaced: scope === 'Namespaced' };
    while (!signal.aborted && !(await kube.serves(kind))) await pause(servedPollMs, signal);
  }
}

type WebhookConfiguration = KubeInput & {
  readonly kind: string;
  readonly webhooks: readonly {
    readonly clientConfig: { readonly service: { readonly path: string } };
  }[];
};

export type WebhookServer = { readonly port: number; readonly authority: string };

/**
 * Registers the operator's admission webhooks with the API server.
 *
 * @returns a function that removes the webhooks; without the operator, they would block all changes
 */
export async function installWebhooks(
  kube: KubeClient,
  file: string,
  { port, authority }: WebhookServer,
): Promise<() => Promise<void>> {
  const caBundle = Buffer.from(authority).toString('base64');
  const documents = parseAllDocuments(readFileSync(file, 'utf8'));
  const configurations = documents.map((document): WebhookConfiguration => document.toJS());
  const installed = configurations.map(({ kind, metadata, webhooks }) => {
    const object: KubeInput = {
      metadata: { name: `cnpg-${metadata.name}` },
      webhooks: webhooks.map(({ clientConfig, ...webhook }) => ({
        ...webhook,
        clientConfig: { url: `https://127.0.0.1:${port}${clientConfig.service.path}`, caBundle },
      })),
    };
    return { resource: toWebhookResource(kind), object };
  });
  for (const { resource, object } of installed) await kube.apply(resource, object, owned);
  return async () => {
    for (const { resource, object } of installed) {
      await kube.delete(resource, { namespace: null, name: object.metadata.name ?? '' });
    }
  };
}
