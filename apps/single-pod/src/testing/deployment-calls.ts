/** Calls the deployments' endpoints of a single pod as `alice`, and kubectl beside them. */
import { eventually, locateServers, runExample, type TestKubernetes } from '@windlass/testkit';
import { expect } from 'vitest';
import type { Pod } from './pod.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- tests read any response
export type Json = any;

/**
 * @param folder where kubectl runs, and keeps its cache
 * @param getCurrent is called for each request, so the pod can start later, or be replaced
 */
export function createDeploymentCalls(
  folder: string,
  getCurrent: () => { readonly pod: Pod; readonly cluster: TestKubernetes },
) {
  function kubectl(command: string): Promise<string> {
    const { namespace, kubeconfigPath } = getCurrent().cluster;
    const script = `${locateServers().path('kubectl')} --cache-dir=. -n ${namespace} ${command}`;
    return runExample(script, { cwd: folder, env: { KUBECONFIG: kubeconfigPath } });
  }

  async function call(method: string, path: string, body?: object, headers = {}) {
    const response = await fetch(`${await getCurrent().pod.url()}/api/v1/deployments/${path}`, {
      method,
      headers: { 'x-user-id': 'alice', 'content-type': 'application/json', ...headers },
      ...(body && { body: JSON.stringify(body) }),
    });
    const parsed: Json = await response.json();
    return { status: response.status, body: parsed };
  }

  /** Like a pipeline, retries after a lost response or a 503. Returns the status and revision. */
  async function deploy(name: string, spec: object): Promise<string> {
    const path = `${name}?wait=rollout&timeoutSeconds=90`;
    const put = async () => {
      const response = await call('PUT', path, spec);
      expect(response.status).not.toBe(503);
      return response;
    };
    const { status, body } = await eventually(put, { deadlineMs: 200_000 });
    expect(body).toMatchObject({ error: null, waited: { outcome: 'healthy' } });
    return `${status} ${body.revision}`;
  }

  return { kubectl, call, deploy };
}
