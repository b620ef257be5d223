/** Adopted pods have details that others have added, and a past that nobody has checked. */
import { expect, it } from 'vitest';
import { applyMergePatch, type DeploymentSpec, toDeployment } from '../spec/index.ts';
import { formerTemplate } from './former-template.ts';
import { adoptedIdentity, live, plan, spec } from './testing/plan.ts';

/** The pods after a PUT that changes these fields. */
function podAfter(pod: object, before: Partial<DeploymentSpec>, after: Partial<DeploymentSpec>) {
  const applied = { revision: 1, spec: { ...spec, ...before } };
  const deployment = live(toDeployment(spec, adoptedIdentity), {
    spec: { template: { spec: pod } },
  });
  const identity = { ...adoptedIdentity, revision: 2 };
  const planned = plan(
    { identity, applied, patch: after, spec: { ...spec, ...after } },
    { deployment },
  );
  const [call] = planned.kind === 'calls' ? planned.calls : [];
  if (call?.verb !== 'patch') throw new Error('no patch');
  return (applyMergePatch(deployment, call.patch) as ReturnType<typeof toDeployment>).spec.template
    .spec;
}

const web = { name: 'web', image: spec.image };

it('a change of one volume keeps the details of the others', () => {
  const scripts = { name: 'scripts', mountPath: '/scripts', configMap: { name: 'a' } };
  const mount = { name: 'scripts', mountPath: '/scripts', subPathExpr: '$(MODE)' };
  const volume = { name: 'scripts', configMap: { name: 'a', defaultMode: 0o755 } };
  const pod = { containers: [{ ...web, volumeMounts: [mount] }], volumes: [volume] };
  const tmp = { name: 'tmp', mountPath: '/tmp' };
  const added = podAfter(
    pod,
    { volumes: [scripts] },
    { volumes: [scripts, { ...tmp, emptyDir: {} }] },
  );
  expect(added.volumes).toEqual([volume, { name: 'tmp', emptyDir: {} }]);
  expect(added.containers[0].volumeMounts).toEqual([mount, tmp]);

  const other = { ...scripts, readOnly: true, configMap: { name: 'b' } };
  const changed = podAfter(pod, { volumes: [scripts] }, { volumes: [other] });
  expect(changed.volumes).toEqual([{ name: 'scripts', configMap: { name: 'b' } }]);
  expect(changed.containers[0].volumeMounts).toEqual([
    { name: 'scripts', mountPath: '/scripts', readOnly: true },
  ]);
});

it.each([
  ['containers', {}],
  ['initContainers', { restartPolicy: 'Always' }],
])('a removed volume only loses its mount if one of the other %s uses it', (list, fields) => {
  const mounts = ['logs', 'tmp'].map((name) => ({ name, mountPath: `/${name}` }));
  const main = { ...web, volumeMounts: mounts };
  const sidecar = { name: 'shipper', image: 'vector:1', volumeMounts: [mounts[0]], ...fields };
  const pod = {
    containers: [main],
    [list]: list === 'containers' ? [main, sidecar] : [sidecar],
    volumes: mounts.map(({ name }) => ({ name, emptyDir: {} })),
  };
  const volumes = mounts.map((mount) => ({ ...mount, emptyDir: {} }));
  const changed = podAfter(pod, { volumes }, { volumes: [] });
  expect(changed.volumes).toEqual([{ name: 'logs', emptyDir: {} }]);
  expect(changed.containers[0].volumeMounts).toBeUndefined();
  expect(Reflect.get(changed, list)).toContainEqual(sidecar);
});

it('a rollback only restores pods that have run since the adoption', () => {
  const { metadata, spec: deployment } = toDeployment(spec, adoptedIdentity);
  const { template } = deployment;
  const formerWith = (annotations: Readonly<Record<string, string>>) =>
    formerTemplate(
      { spec, identity: adoptedIdentity, patch: { restores: { podHash: 'h' } } },
      [{ metadata: { annotations }, spec: { selector: {}, template } }],
      () => 'h',
    );
  expect(formerWith(metadata.annotations)).toEqual(template);
  expect(formerWith({})).toBeNull();
  const earlier = toDeployment(spec, { ...adoptedIdentity, requestId: 'r-0' });
  expect(formerWith(earlier.metadata.annotations)).toBeNull();
});
