/** The steps with which many tests of deployments begin. */
import { hash } from 'node:crypto';
import { required } from '@windlass/base';
import { toDeployment } from '@windlass/deployment-model';
import { deployments, fieldManager } from '@windlass/kube';
import { userLabelValue } from '@windlass/kube-model';
import { expect } from 'vitest';
import type { Response, TestApi } from './test-api.ts';
import { finishOldestRevision, showDeployment } from './worker-stand-in.ts';

/** Two bodies for a PUT, which only differ in their image. */
export const web = { image: 'nginx:1.27', replicas: 2 };
export const newer = { ...web, image: 'nginx:1.28' };

/** The status with the error code, or with the operation and the revision: `202 UPDATE 2`. */
export function summarize({ status, body }: Response): string {
  return `${status} ${body.code ?? `${body.operation} ${body.revision}`}`;
}

let serial = 0;

/** A name that no other test uses, such as `web-7`. */
export function uniqueName(prefix: string): string {
  serial += 1;
  return `${prefix}-${serial}`;
}

/** @param getApi is called for each request, so the API can start later, in `beforeAll` */
export function createDeploymentCalls(getApi: () => TestApi) {
  /** Creates a deployment, and returns the request from the response. */
  async function created(user: string, identifier: string, more: object = {}) {
    const body = { identifier, image: 'nginx:1.27', ...more };
    const response = await getApi().call(user, 'POST', '/api/v1/deployments/requests/create', {
      body,
    });
    expect(response.status).toBe(202);
    return response.body;
  }

  /** Creates a deployment that was applied, and records that the cluster shows it. */
  async function running(user: string, more: object = {}) {
    const request = await created(user, uniqueName('web'), more);
    await finishOldestRevision(getApi(), request.identifier);
    await showDeployment(getApi(), request);
    return request;
  }

  /** Creates a deployment of `alice` as the worker would, including its object in the cluster. */
  async function runningInCluster(identifier: string, more: object = {}) {
    const api = getApi();
    const request = await created('alice', identifier, more);
    const record = required(
      await api.requests.getRequest({ userId: null }, request.id),
      'the request',
    );
    const { id: requestId, namespace, userId, revision } = record;
    const userLabel = userLabelValue(userId, (text) => hash('sha256', text, 'hex'));
    const installation = await api.installation();
    const owner = { userId, userLabel, requestId, installation };
    const identity = { identifier, namespace, revision, ...owner };
    const manifest = toDeployment(record.spec, identity);
    await api.kube().create(deployments, { ...manifest }, { fieldManager });
    await finishOldestRevision(api, identifier);
    await showDeployment(api, request);
    return request;
  }

  function put(name: string, body: object, headers: Record<string, string> = {}, user = 'alice') {
    return getApi().call(user, 'PUT', `/api/v1/deployments/${name}`, { body, headers });
  }

  /** Sends a PUT as `alice`, and records that it was applied and that the cluster shows it. */
  async function applied(name: string, body: object = web, headers: Record<string, string> = {}) {
    const response = await put(name, body, headers);
    expect(response.status).toBe(202);
    await finishOldestRevision(getApi(), name);
    await showDeployment(getApi(), response.body);
    return response.body;
  }

  return { created, running, runningInCluster, put, applied };
}
