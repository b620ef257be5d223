/** An admission webhook that rewrites the images of Deployments to use a registry mirror. */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { text } from 'node:stream/consumers';
import { testAuthority } from '@windlass/testkit';

export const mirror = 'mirror.example.com/';

export type ImageWebhook = {
  /** A MutatingWebhookConfiguration for the namespace's Deployments with the label `mirrored`. */
  readonly configuration: object;
  /** Runs before the next write is admitted, while the writer waits for its response. */
  readonly beforeNextWrite: (action: () => Promise<unknown>) => void;
  readonly close: () => void;
};

export async function startImageWebhook(namespace: string): Promise<ImageWebhook> {
  const authority = await testAuthority('webhook');
  const { certificate: cert, key } = await authority.issue('webhook', ['127.0.0.1']);
  const actions: (() => Promise<unknown>)[] = [];
  const admit = async (request: IncomingMessage, response: ServerResponse) => {
    const review = await text(request);
    await actions.shift()?.();
    response.setHeader('content-type', 'application/json').end(buildResponse(review));
  };
  const server = createServer({ cert, key }, (request, response) => void admit(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  if (typeof address !== 'object' || address === null) throw new Error('the webhook has no port');
  const name = `${namespace}.example.com`;
  const webhook = {
    name,
    clientConfig: {
      url: `https://127.0.0.1:${address.port}`,
      caBundle: btoa(authority.certificate),
    },
    rules: [
      {
        apiGroups: ['apps'],
        apiVersions: ['v1'],
        resources: ['deployments'],
        operations: ['CREATE', 'UPDATE'],
      },
    ],
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
    objectSelector: { matchLabels: { mirrored: 'yes' } },
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
  };
  return {
    configuration: {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'MutatingWebhookConfiguration',
      metadata: { name },
      webhooks: [webhook],
    },
    beforeNextWrite: (action) => void actions.push(action),
    close: () => server.close().closeAllConnections(),
  };
}

function buildResponse(review: string): string {
  const { apiVersion, kind, request } = JSON.parse(review);
  const { image }: { image: string } = request.object.spec.template.spec.containers[0];
  const value = image.startsWith(mirror) ? image : `${mirror}${image}`;
  const operations = [{ op: 'replace', path: '/spec/template/spec/containers/0/image', value }];
  const patch = btoa(JSON.stringify(operations));
  const response = { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch };
  return JSON.stringify({ apiVersion, kind, response });
}
