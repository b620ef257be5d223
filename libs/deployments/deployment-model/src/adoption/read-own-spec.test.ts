import { expect, it } from 'vitest';
import { identity, live, spec } from '../changes/testing/plan.ts';
import { toDeployment, toIngress, toService } from '../spec/index.ts';
import { readOwnSpec } from './read-own-spec.ts';

it("lists the Ingress's port first, even if somebody has put another one before it", () => {
  const http = { name: 'http', port: 80 };
  const metrics = { name: 'metrics', port: 9000 };
  const served = { ...spec, service: { ports: [http] }, ingress: { host: 'shop.example.com' } };
  const edited = { ...served, service: { ports: [metrics, http] } };
  const metadata = { ownerReferences: [{ kind: 'Deployment', uid: 'u-1', controller: true }] };

  const { service } = readOwnSpec(live(toDeployment(served, identity)), 'web', {
    Service: [live(toService(edited, identity), { metadata })],
    Ingress: [live(toIngress(served, identity, undefined), { metadata })],
  });

  expect(service?.ports).toEqual([http, metrics]);
});
