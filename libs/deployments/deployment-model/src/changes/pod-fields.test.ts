import { describe, expect, it } from 'vitest';
import { applyMergePatch, type DeploymentSpec, toDeployment } from '../spec/index.ts';
import { adoptedIdentity, type Change, identity, live, plan, spec } from './testing/plan.ts';

const migrate = { name: 'migrate', image: 'migrate:1' };
const fields = {
  envFrom: [{ configMapRef: { name: 'settings' } }],
  initContainers: [migrate],
  nodeSelector: { disk: 'ssd' },
  tolerations: [{ key: 'gpu' }],
};
const before: DeploymentSpec = { ...spec, ...fields };

/** The pods after a change. `edit` is what others have done to them before. */
function podAfter(patch: object | null, edit: object = {}, names = identity) {
  const deployment = live(toDeployment(before, identity), { spec: { template: { spec: edit } } });
  const desired = applyMergePatch(before, patch ?? {}) as DeploymentSpec;
  const applied = { revision: 1, spec: before };
  const planned = plan(
    { patch, spec: desired, applied, identity: { ...names, revision: 2 } },
    { deployment },
  );
  const [call] = planned.kind === 'calls' ? planned.calls : [];
  if (call?.verb !== 'patch') throw new Error('no patch');
  return (applyMergePatch(deployment, call.patch) as ReturnType<typeof toDeployment>).spec.template
    .spec;
}

describe('envFrom, initContainers, nodeSelector and tolerations', () => {
  const envFrom = [{ secretRef: { name: 'theirs' } }];
  const edited = {
    initContainers: [{ name: 'theirs', image: 'theirs' }, migrate],
    nodeSelector: { disk: 'hdd', zone: 'a' },
    tolerations: [{ key: 'theirs' }],
  };
  const edit = { ...edited, containers: [{ name: 'web', image: spec.image, envFrom }] };

  it("stay as others have set them, if a change doesn't name them", () => {
    expect(podAfter({ image: 'b' }, edit)).toMatchObject({ ...edited, containers: [{ envFrom }] });
  });

  it('are set if a change names them, even to their previous values', () => {
    const pod = podAfter(fields, edit);
    expect(pod.containers[0].envFrom).toEqual(fields.envFrom);
    expect(pod.initContainers).toEqual(edited.initContainers);
    expect(pod.tolerations).toEqual(fields.tolerations);
    expect(pod.nodeSelector).toEqual({ disk: 'ssd', zone: 'a' });
  });

  it('are removed by null', () => {
    const patch = { envFrom: null, initContainers: null, nodeSelector: null, tolerations: null };
    const { containers, initContainers, tolerations, nodeSelector } = podAfter(patch, edit);
    expect(containers[0].envFrom ?? nodeSelector ?? tolerations).toBeUndefined();
    expect(initContainers).toEqual([edited.initContainers[0]]);
    expect(podAfter({ nodeSelector: { disk: null } }, edit).nodeSelector).toEqual({ zone: 'a' });
  });

  it('stay if all fields are set, unless the change or a spec has them', () => {
    const stray = live(toDeployment(spec, { ...identity, revision: 9 }), {
      spec: { template: { spec: edit } },
    });
    const after = (change: Change) => {
      const planned = plan(change, { deployment: stray });
      const [call] = planned.kind === 'calls' ? planned.calls : [];
      return JSON.stringify(applyMergePatch(stray, call?.verb === 'patch' ? call.patch : {}));
    };
    expect(after({ patch: null })).toMatch(/envFrom.*tolerations|tolerations.*envFrom/);
    expect(after({ patch: { replicas: 3 } })).toMatch(/envFrom.*tolerations|tolerations.*envFrom/);
    const applied = { revision: 1, spec: before };
    expect(after({ patch: null, applied })).not.toMatch(/envFrom|tolerations/);
    expect(after({ patch: { envFrom: null, tolerations: null } })).not.toMatch(
      /envFrom|tolerations/,
    );
  });

  it('keep the init containers of others if all fields are set', () => {
    expect(podAfter(null, edit).initContainers).toEqual(edited.initContainers);
  });
});

describe('a new list of init containers', () => {
  const newer = { ...migrate, image: 'migrate:2' };

  it('has the desired order, and keeps sidecars in their places', () => {
    const proxy = { name: 'proxy', image: 'theirs', restartPolicy: 'Always' };
    const first = { name: 'first', image: 'a' };
    const pod = podAfter(
      { initContainers: [first, migrate] },
      { initContainers: [proxy, migrate] },
    );
    expect(pod.initContainers).toEqual([proxy, first, migrate]);
  });

  it("of adopted pods keeps what the spec doesn't have", () => {
    const podIp = { name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } };
    const foreign = { workingDir: '/app', volumeMounts: [{ name: 'claim', mountPath: '/data' }] };
    const edit = {
      initContainers: [{ ...migrate, ...foreign, env: [podIp] }],
      volumes: [{ name: 'claim', persistentVolumeClaim: { claimName: 'data' } }],
    };
    const env = [{ name: 'ADDRESS', value: '$(POD_IP):80' }];
    expect(
      podAfter({ initContainers: [{ ...newer, env }] }, edit, adoptedIdentity).initContainers,
    ).toEqual([{ ...newer, ...foreign, env: [podIp, ...env] }]);
  });

  it('keeps the mounts of others only for the same program', () => {
    const mounted = { ...migrate, volumeMounts: [{ name: 'keys', mountPath: '/keys' }] };
    const volumeDevices = [{ name: 'disk', devicePath: '/dev/disk' }];
    const edit = {
      initContainers: [{ ...mounted, volumeDevices }],
      volumes: [{ name: 'keys', secret: { secretName: 'theirs' } }],
    };
    const volumes = [{ name: 'scripts', mountPath: '/scripts', configMap: { name: 'mine' } }];
    const after = (container: object) =>
      podAfter({ initContainers: [container], volumes }, edit).initContainers;
    const resources = { limits: { cpu: '1' } };
    expect(after({ ...migrate, resources })).toEqual([{ ...mounted, volumeDevices, resources }]);
    for (const change of [
      { image: 'evil:1' },
      { command: ['cat'] },
      { args: ['/keys/key'] },
      { env: [{ name: 'BASH_ENV', value: '/keys/key' }] },
      { volumeMounts: [{ name: 'scripts', mountPath: '/bin' }] },
    ]) {
      expect(after({ ...migrate, ...change })).toEqual([{ ...migrate, ...change }]);
    }
  });

  it.each([
    { volumeMounts: [{ name: 'host', mountPath: '/host' }] },
    { securityContext: { procMount: 'Unmasked' }, workingDir: '/' },
  ])("doesn't give another image the rights that somebody has added: %o", (rights) => {
    const volumes = [{ name: 'host', hostPath: { path: '/' } }];
    const edit = { initContainers: [{ ...migrate, ...rights }], volumes };
    expect(podAfter({ initContainers: [newer] }, edit).initContainers).toEqual([newer]);
  });
});

describe('a field that needs no code', () => {
  const lifecycle = { preStop: { sleep: { seconds: 5 } } };
  const web = { name: 'web', image: spec.image };

  it('is set, replaced if its kind changes, and removed', () => {
    const edit = {
      containers: [{ ...web, lifecycle: { preStop: { exec: { command: ['a'] } } } }],
      dnsPolicy: 'None',
    };
    const pod = podAfter({ lifecycle, dnsPolicy: null, podResources: spec.resources }, edit);
    expect(pod.containers).toEqual([{ ...web, lifecycle }]);
    expect([pod.dnsPolicy, pod.resources]).toEqual([undefined, spec.resources]);
  });

  it("doesn't give a new sidecar the rights of one with the same name", () => {
    const proxy = { name: 'proxy', image: 'proxy:1' };
    const edit = { containers: [web, { ...proxy, securityContext: { privileged: true } }] };
    expect(podAfter({ containers: [proxy] }, edit, adoptedIdentity).containers).toEqual([
      web,
      proxy,
    ]);
  });

  it('is not confused with a label of the same name', () => {
    const nodeSelector = { env: 'a', exec: 'b', strategy: 'c', value: '', ports: 'd' };
    expect(podAfter({ nodeSelector }).nodeSelector).toEqual({ disk: 'ssd', ...nodeSelector });
  });
});
