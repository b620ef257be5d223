/** After the loss of PostgreSQL, the objects in the cluster are all that Windlass has. */
import { getDriver, readMark } from '@windlass/database-model';
import { isWindlassRevision, readRunningSpec } from '@windlass/deployment-cluster';
import { belongsTo, readOwnership } from '@windlass/deployment-model';
import { describe, expect, it } from 'vitest';
import { type Json, listFixtures, readJson } from '../fixtures.ts';

describe.for(listFixtures('cluster.json'))('the objects of $commit', ({ folder }) => {
  const { deployment, service, request, resource, databaseSpec, operation } = readJson(
    folder,
    'cluster.json',
  );
  const names = { identifier: 'web.shop', adopted: null };

  it('name their deployment, its owner and its revision', () => {
    const { id: requestId, userId, revision } = request;
    expect(readOwnership(deployment.metadata)).toMatchObject({ requestId, userId, revision });
    expect(belongsTo(deployment.metadata, names)).toBe(true);
    expect(isWindlassRevision(deployment)).toBe(true);
  });

  it("have the deployment's whole spec", async () => {
    const kube: Json = { get: async () => service, listAll: async () => ({ items: [] }) };
    const spec = await readRunningSpec(kube, names, deployment, {}, request.spec);
    expect(spec).toMatchObject(request.spec);
  });

  it("have the database's spec, and its last operation", () => {
    const { version, replicas, storage, config } = databaseSpec;
    expect(getDriver('postgres', 'kubedb').read(resource).spec).toMatchObject({
      version,
      replicas,
      storage,
    });
    expect(readMark(resource)).toMatchObject({ ...operation, after: { config } });
  });
});
