import { podSchema } from '@windlass/deployment-model';
import { createHttpServer } from '@windlass/http';
import { createHealth } from '@windlass/lifecycle';
import { createLog, createMetrics } from '@windlass/telemetry';
import { afterAll, expect, it } from 'vitest';
import { schemasOfDeployments } from './index.ts';
import { podProperties } from './pod.ts';
import { specProperties } from './spec.ts';

const server = createHttpServer({
  app: 'api',
  log: createLog({ app: 'api', level: 'error', format: 'json' }),
  metrics: createMetrics('api'),
  health: createHealth(),
});
for (const schema of schemasOfDeployments) server.addSchema(schema);
for (const name of ['Put', 'Patch']) {
  const schema = {
    body: { $ref: `${name}DeploymentRequest#` },
    response: { 200: { type: 'object', properties: { spec: { $ref: 'DeploymentSpec#' } } } },
  };
  server.post(`/${name}`, { schema }, ({ body }) => ({ spec: { ...Object(body), newer: [{}] } }));
}
afterAll(() => server.close());

async function send(name: string, fields: object) {
  const payload = { image: 'a:1', ...fields };
  return (await server.inject({ method: 'POST', url: `/${name}`, payload })).json();
}
const sidecar = (fields: object) => ({ containers: [{ name: 'b', image: 'b:1', ...fields }] });

it.each([
  [
    'lifecycle.preStop.sleep.second',
    { lifecycle: { preStop: { sleep: { seconds: 1, second: 1 } } } },
  ],
  ['affinity.nodeAfinity', { affinity: { nodeAfinity: null } }],
  ['hostUsers', { hostUsers: 'no' }],
  ['ephemeralContainers', { ephemeralContainers: [] }],
  ['containerSecurityContext.fsGroup', { containerSecurityContext: { fsGroup: 1 } }],
  ['containers[0].image', sidecar({ image: undefined })],
  ['containers[0].ports[0].containerPort', sidecar({ ports: [{ containerPort: '80' }] })],
  ['env[0].secretKeyRef.name', { env: [{ name: 'A', secretKeyRef: { key: 'a' } }] }],
  ['volumes[0].image.reference', { volumes: [{ name: 'a', image: { reference: 'a b' } }] }],
  ['args', { args: Array.from({ length: 501 }, () => '') }],
])('rejects %s by name', async (field, fields) => {
  for (const name of ['Put', 'Patch'])
    expect(await send(name, fields)).toMatchObject({ status: 400, errors: [{ field }] });
});

it.each(['Put', 'Patch'])(
  '%s takes numbers as quantities, and returns all fields',
  async (name) => {
    const build = (cpu: unknown) => ({
      podResources: { limits: { cpu } },
      ...sidecar({ resources: { requests: { cpu } }, securityContext: { capabilities: {} } }),
    });
    const spec = { image: 'a:1', ...build('0.5'), newer: [{}] };
    expect(await send(name, build(0.5))).toEqual({ spec });
  },
);

it('takes null at every level of a patch', async () => {
  const patch = { affinity: null, lifecycle: { preStop: { exec: null } }, overhead: { cpu: null } };
  expect(await send('Patch', patch)).toMatchObject({ spec: patch });
});

it('gives each name one meaning (see docs/internals/add-a-pod-field.md)', () => {
  const { PodSpec, Container, Volume, VolumeMount } = podSchema;
  const listShared = (left: object, right: object) =>
    Object.keys(left).filter((name) => name in right);
  expect(listShared(PodSpec.properties, Container.properties)).toEqual([
    'resources',
    'restartPolicy',
    'securityContext',
  ]);
  expect(listShared(Volume.properties, VolumeMount.properties)).toEqual(['name']);
  expect(specProperties).toMatchObject(podProperties);
});
