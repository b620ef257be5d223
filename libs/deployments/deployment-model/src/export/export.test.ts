import { expect, it } from 'vitest';
import { type DeploymentSpec, toDeployment } from '../spec/index.ts';
import { chooseExport, listOmissions } from './index.ts';

const secretKeyRef = { name: 'db', key: 'password' };
const database = { name: 'db', key: 'password' } as const;
const stored: DeploymentSpec = {
  image: 'a:1',
  replicas: 1,
  env: [{ name: 'A', secretKeyRef, database }],
  resources: { limits: { cpu: '0.5' } },
  containerSecurityContext: { readOnlyRootFilesystem: true },
};
const live: DeploymentSpec = {
  image: 'a:1',
  replicas: 1,
  env: [{ name: 'A', secretKeyRef }],
  resources: { limits: { cpu: '500m' } },
  securityContext: { readOnlyRootFilesystem: true },
};

it('exports the stored spec if the cluster only writes it differently', () => {
  expect(chooseExport(stored, live)).toEqual({ spec: stored, warnings: [] });
});

it('exports what others have changed, and still names the databases', () => {
  const edited = { ...live, replicas: 2, containers: [{ name: 'b', image: 'b:1' }] };
  expect(chooseExport(stored, edited)).toMatchObject({
    spec: { ...edited, env: stored.env },
    warnings: [{ field: 'containers' }, { field: 'replicas' }],
  });
});

it('omits nothing of a Deployment that Windlass has created', () => {
  const user = { userId: 'ada', userLabel: 'ada', requestId: 'r', installation: 'i', revision: 1 };
  const identity = { ...user, identifier: 'web', namespace: 'shop' };
  const spec = { ...stored, labels: { a: 'b' }, annotations: { c: 'd' }, restartedAt: 'now' };
  expect(listOmissions(toDeployment(spec, identity), spec, identity)).toEqual([]);
});

it('lists all that a copy of another Deployment would lack', () => {
  const labels = { app: 'web', 'app.kubernetes.io/name': 'web' };
  const deployment = {
    metadata: { labels: { tier: 'a' }, annotations: { 'deployment.kubernetes.io/revision': '1' } },
    spec: {
      selector: { matchLabels: labels },
      paused: true,
      template: {
        metadata: { labels, annotations: { 'kubectl.kubernetes.io/default-container': 'app' } },
        spec: { containers: [{ name: 'proxy' }, { name: 'app' }] },
      },
    },
  };
  const adopted = { name: 'web.v2', container: 'app' } as never;
  const spec = { ...live, labels: { app: 'web' } };
  const omissions = listOmissions(deployment, spec, { identifier: 'web', adopted });
  expect(omissions.map(({ field }) => field)).toEqual([
    'spec.template.metadata.labels["app.kubernetes.io/name"]',
    'spec.template.metadata.annotations["kubectl.kubernetes.io/default-container"]',
    'metadata.labels.tier',
    'metadata.name',
    'spec.selector',
    'spec.paused',
    'spec.template.spec.containers[name=app].name',
    'spec.template.spec.containers[name=app]',
    'spec.template.spec.enableServiceLinks',
  ]);
});
