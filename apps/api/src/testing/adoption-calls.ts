/** For tests of Deployments that kubectl has created. The API needs the option `kubernetes`. */
import { deployments } from '@windlass/kube';
import type { TestApi } from './test-api.ts';

/** @param getApi is called for each request, so the API can start later, in `beforeAll` */
export function createAdoptionCalls(getApi: () => TestApi) {
  /** Creates a Deployment without replicas, as kubectl would. */
  async function deploy(name: string, pod: object = {}, more: object = {}) {
    const api = getApi();
    const labels = { app: name };
    const containers = [{ name: 'app', image: 'shop:1' }];
    const annotations = { 'kubectl.kubernetes.io/restartedAt': '2026-01-05T10:00:00Z' };
    const template = { metadata: { labels, annotations }, spec: { containers, ...pod } };
    const spec = { replicas: 0, selector: { matchLabels: labels }, template, ...more };
    const metadata = { name, namespace: api.namespace };
    return api
      .kube()
      .create(
        deployments,
        { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec },
        { fieldManager: 'kubectl' },
      );
  }

  /** As an admin, adopts the Deployment `name` under an identifier. */
  function adoptAs(identifier: string, name: string) {
    const api = getApi();
    const body = { namespace: api.namespace, name };
    return api.call('root', 'POST', `/api/v1/deployments/${identifier}/adopt`, { body });
  }

  return { deploy, adoptAs };
}
