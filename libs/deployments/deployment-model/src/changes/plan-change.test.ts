import { type KubeObject, labelNames } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import { applyMergePatch, type DeploymentSpec, toDeployment } from '../spec/index.ts';
import { formerTemplate } from './former-template.ts';
import type { ClusterState } from './objects.ts';
import { getPodRevision } from './ownership.ts';
import { planDeletion } from './plan-change.ts';
import { type Change, identity, live, plan, spec } from './testing/plan.ts';

function container(fields: object): object {
  return { spec: { template: { spec: { containers: [{ name: 'web', ...fields }] } } } };
}

const deleting = { identity, uid: 'u-1', applied: { revision: 1, spec } };

/** The Deployment after the plan's calls. */
function after(change: Change, deployment: KubeObject, more: Partial<ClusterState> = {}) {
  const planned = plan(change, { ...more, deployment });
  if (planned.kind !== 'calls') throw new Error(planned.message);
  const call = planned.calls.find(({ kind }) => kind === 'Deployment');
  const object = call?.verb === 'patch' ? applyMergePatch(deployment, call.patch) : deployment;
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a patched Deployment
  return object as ReturnType<typeof toDeployment>;
}

describe('a change', () => {
  it('sends its fields, our labels and annotations, and the version on which it is based', () => {
    expect(plan({ patch: { image: 'nginx:1.28' } })).toEqual({
      kind: 'calls',
      calls: [
        {
          kind: 'Deployment',
          name: 'web',
          verb: 'patch',
          patch: {
            metadata: { annotations: { 'windlass.dev/revision': '2' }, resourceVersion: '7' },
            ...container({
              image: 'nginx:1.28',
              env: [{ name: 'MODE', value: 'fast' }],
              resources: { limits: { cpu: '1' } },
            }),
          },
        },
      ],
    });
  });

  it('keeps what others have changed since then', () => {
    const deployment = live(
      toDeployment(spec, identity),
      container({ image: 'nginx:undone', env: [] }),
      {
        spec: { replicas: 5, paused: true, template: { spec: { volumes: [{ name: 'theirs' }] } } },
      },
    );
    const { template, replicas, paused } = after(
      { patch: { restartedAt: 'now' } },
      deployment,
    ).spec;
    expect([replicas, paused]).toEqual([5, true]);
    expect(template.metadata.annotations).toEqual({ 'windlass.dev/restarted-at': 'now' });
    expect(template.spec.containers).toEqual([{ name: 'web', image: 'nginx:undone', env: [] }]);
    expect(template.spec.volumes).toEqual([{ name: 'theirs' }]);
  });

  it('sets its fields even to their previous values, and keeps the variables of others', () => {
    const edited = { image: 'nginx:edited', args: ['--theirs'], env: [{ name: 'THEIRS' }] };
    const deployment = live(toDeployment(spec, identity), container(edited), {
      spec: { replicas: 5 },
    });
    const patch = { image: spec.image, args: null, env: spec.env, replicas: 2 };
    const { template, replicas } = after({ patch }, deployment).spec;
    expect(replicas).toBe(2);
    expect(template.spec.containers).toEqual([
      { name: 'web', image: spec.image, env: [...edited.env, ...(spec.env ?? [])] },
    ]);
  });

  it('removes fields that are null: one label, or all labels of the spec', () => {
    const labelled = { ...spec, labels: { tier: 'front', team: 'shop' } };
    const deployment = live(toDeployment(labelled, identity), {
      metadata: { labels: { theirs: 'yes' } },
    });
    const applied = { revision: 1, spec: labelled };
    const labelsAfter = (patch: { labels: object | null }) => {
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the patches are valid
      const desired = applyMergePatch(labelled, patch) as DeploymentSpec;
      return after({ patch, applied, spec: desired }, deployment).metadata.labels;
    };
    expect(labelsAfter({ labels: { tier: null } })).toMatchObject({ team: 'shop', theirs: 'yes' });
    expect(labelsAfter({ labels: { tier: null } })).not.toHaveProperty('tier');
    const none = labelsAfter({ labels: null });
    expect(none).toMatchObject({ theirs: 'yes', 'windlass.dev/user': 'ada' });
    expect(Object.keys(none)).toHaveLength(4);
  });

  it('of one field of a probe keeps the others, unless the kind changes', () => {
    const httpHeaders = [{ name: 'host', value: 'shop' }];
    const probed: DeploymentSpec = { ...spec, readinessProbe: { httpGet: { port: 80 } } };
    const edited = { httpGet: { port: 80, httpHeaders } };
    const deployment = live(toDeployment(probed, identity), container({ readinessProbe: edited }));
    const probeAfter = (readinessProbe: object) => {
      const patch = { readinessProbe };
      const applied = { revision: 1, spec: probed };
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the patches are valid
      const desired = applyMergePatch(probed, patch) as DeploymentSpec;
      const changed = after({ patch, applied, spec: desired }, deployment);
      return changed.spec.template.spec.containers[0].readinessProbe;
    };
    expect(probeAfter({ periodSeconds: 5 })).toEqual({ ...edited, periodSeconds: 5 });
    const tcpSocket = { port: 1 };
    expect(probeAfter({ httpGet: null, tcpSocket })).toEqual({ tcpSocket });
  });

  it('restores the pods with the changes of others, if a replica set still has them', () => {
    const named = (revision: number, template: object) => ({
      metadata: { annotations: { 'deployment.kubernetes.io/revision': `${revision}` } },
      spec: { selector: {}, replicas: 2, template },
    });
    const good = live(toDeployment(spec, identity), {
      metadata: { labels: { tier: 'theirs' } },
      spec: { template: { spec: { hostname: 'high' } } },
    }) as ReturnType<typeof toDeployment>;
    const bad = live(good, {
      spec: { template: { metadata: { labels: { x: 'y' } }, spec: { hostname: null } } },
    }) as ReturnType<typeof toDeployment>;
    const { template } = good.spec;
    const hashed = applyMergePatch(template, {
      metadata: { labels: { 'pod-template-hash': 'a' } },
    });
    const sets = [named(9, bad.spec.template), named(10, hashed as object)];
    const former = (podHash: string | null) =>
      formerTemplate(
        { spec, identity, patch: { restores: { podHash } } },
        sets,
        (each) => each.spec?.hostname ?? '',
      );
    expect(former('gone')).toBeNull();
    expect(former(null)).toBeNull();
    // The same hash, but another annotation.
    const noted = applyMergePatch(template, { metadata: { annotations: { note: 'a' } } });
    sets.push(named(11, noted as object));
    expect(former('high')).toEqual(template);
    // A named revision's own fields come on top.
    const patch = { restores: { podHash: 'h', isNamed: true } };
    const own = formerTemplate(
      { spec: { ...spec, args: ['-v'] }, identity, patch },
      sets.slice(1),
      () => 'h',
    );
    expect(own?.spec).toMatchObject({ hostname: 'high', containers: [{ args: ['-v'] }] });
    const change = { operation: 'ROLLBACK', patch: { image: spec.image, labels: null } } as const;
    const back = after(change, bad, { formerTemplate: template });
    expect(back.spec.template).toEqual(template);
    expect(back.metadata.labels).toMatchObject({ tier: 'theirs' });
    // A volume with another source: the old one must not stay.
    const volumes = [{ name: 'data', configMap: { name: 'a' } }];
    const mounted = live(bad, { spec: { template: { spec: { volumes } } } });
    const emptied = {
      ...template,
      spec: { ...template.spec, volumes: [{ name: 'data', emptyDir: {} }] },
    };
    expect(after(change, mounted, { formerTemplate: emptied }).spec.template).toEqual(emptied);
  });

  it("doesn't pause a Deployment that is created again, because it would get no pods", () => {
    const paused = { ...spec, paused: true };
    const applied = { revision: 1, spec: paused };
    const created = (patch: object) => {
      const planned = plan({ patch, applied, spec: paused }, { deployment: null });
      return planned.kind === 'calls' ? planned.calls[0] : null;
    };
    expect(created({ image: 'b' })).toMatchObject({ object: { spec: { paused: false } } });
    expect(created({ paused: true })).toMatchObject({ object: { spec: { paused: true } } });
  });

  it('restores the managed-by label after another tool has overwritten it', () => {
    const label = 'app.kubernetes.io/managed-by';
    const deployment = live(toDeployment(spec, identity), {
      metadata: { labels: { [label]: 'Helm' } },
    });
    expect(after({ patch: { image: 'b' } }, deployment).metadata.labels[label]).toBe('windlass');
    expect(planDeletion(deleting, deployment)).toMatchObject({
      calls: [{ verb: 'delete' }],
    });
  });

  it('keeps the containers, volumes and limits of others', () => {
    const sidecar = { name: 'sidecar', image: 'theirs' };
    const ours = { name: 'web', image: spec.image, resources: { limits: { cpu: '1', gpu: '2' } } };
    const deployment = live(toDeployment(spec, identity), {
      spec: { template: { spec: { containers: [sidecar, ours], volumes: [{ name: 'theirs' }] } } },
    });
    const volumes = [{ name: 'data', mountPath: '/data', emptyDir: {} }];
    const patch = { volumes, resources: { limits: { cpu: '3' } } };
    const { containers, volumes: mounted } = after({ patch }, deployment).spec.template.spec;
    const [first, second]: readonly object[] = containers;
    expect(first).toEqual(sidecar);
    expect(second).toMatchObject({
      resources: { limits: { cpu: '3', gpu: '2' } },
      volumeMounts: [{ name: 'data', mountPath: '/data' }],
    });
    expect(mounted).toEqual([{ name: 'theirs' }, { name: 'data', emptyDir: {} }]);
  });

  it('sets its fields even to their defaults, if others have changed them', () => {
    const deployment = live(
      toDeployment(spec, identity),
      { metadata: { labels: { team: 'theirs' } } },
      { spec: { strategy: { type: 'Recreate', rollingUpdate: null } } },
    );
    const patch = { strategy: { type: 'RollingUpdate' }, labels: { team: null } };
    const changed = after({ patch }, deployment);
    expect(changed.spec.strategy).toEqual({ type: 'RollingUpdate', rollingUpdate: {} });
    expect(changed.metadata.labels).not.toHaveProperty('team');
    const all = after({ patch: null, spec }, deployment).spec.strategy;
    expect(all?.type).toBe('RollingUpdate');
  });

  it('keeps the variables and mounts of others in their places, even if it sets the lists', () => {
    const podIp = { name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } };
    const mount = { name: 'claim', mountPath: '/data' };
    const claim = { name: 'claim', persistentVolumeClaim: { claimName: 'data' } };
    const ours = { name: 'web', image: spec.image, env: [podIp], volumeMounts: [mount] };
    const deployment = live(toDeployment(spec, identity), {
      spec: { template: { spec: { containers: [ours], volumes: [claim] } } },
    });
    for (const patch of [{ env: spec.env, volumes: null }, null]) {
      const pod = after({ patch, spec }, deployment).spec.template.spec;
      expect(pod.containers[0]).toMatchObject({
        // First, because our variables may refer to it.
        env: [podIp, ...(spec.env ?? [])],
        volumeMounts: [mount],
      });
      expect(pod.volumes).toEqual([claim]);
    }
    const scaled = after({ patch: { replicas: 3 } }, deployment).spec.template.spec;
    expect(scaled.containers).toEqual([ours]);
    const env = [{ name: 'POD_IP', value: '10.0.0.1' }];
    const [own] = after({ patch: { env } }, deployment).spec.template.spec.containers;
    expect(own.env).toEqual(env);
  });

  it('removes a variable of others once a spec has named and dropped it', () => {
    const env = [{ name: 'THEIRS', value: '1' }];
    const deployment = live(toDeployment({ ...spec, env }, identity));
    const envAfter = (before: DeploymentSpec) =>
      after({ patch: { env: null }, applied: { revision: 1, spec: before } }, deployment).spec
        .template.spec.containers[0].env;
    expect(envAfter(spec)).toEqual(env);
    expect(envAfter({ ...spec, env })).toBeUndefined();
  });

  it('removes the items that its lists no longer have', () => {
    const volume = (name: string) => ({ name, mountPath: `/${name}`, emptyDir: {} });
    const before = { ...spec, volumes: [volume('old')], imagePullSecrets: ['old'], args: ['old'] };
    const applied = { revision: 1, spec: before };
    const podAfter = (patch: object) => {
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the patches are valid
      const desired = applyMergePatch(before, patch) as DeploymentSpec;
      return after({ patch, applied, spec: desired }, live(toDeployment(before, identity))).spec
        .template.spec;
    };
    for (const none of [null, []]) {
      const pod = podAfter({ volumes: none, imagePullSecrets: none, args: none, env: none });
      expect(pod.volumes ?? pod.imagePullSecrets).toBeUndefined();
      expect(pod.containers).toEqual([
        { name: 'web', image: spec.image, resources: spec.resources },
      ]);
    }
    expect(podAfter({ volumes: [volume('new')] }).volumes).toEqual([{ name: 'new', emptyDir: {} }]);
    const secret = { name: 'old', mountPath: '/old', secret: { secretName: 's' } };
    expect(podAfter({ volumes: [secret] }).volumes).toEqual([
      { name: 'old', secret: { secretName: 's' } },
    ]);
  });

  it('replaces a probe and a strategy as a whole', () => {
    const deployment = live(
      toDeployment(spec, identity),
      container({ image: spec.image, readinessProbe: { exec: { command: ['theirs'] } } }),
      { spec: { strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1 } } } },
    );
    const readinessProbe = { tcpSocket: { port: 80 } };
    const patch = { readinessProbe, strategy: { type: 'Recreate' } };
    const { strategy, template } = after({ patch }, deployment).spec;
    expect(strategy).toEqual({ type: 'Recreate' });
    expect(template.spec.containers[0].readinessProbe).toEqual(readinessProbe);
  });

  it('sends nothing if it is retried after it was applied', () => {
    const patch = { image: 'nginx:1.28' };
    const arrived = live(toDeployment({ ...spec, ...patch }, { ...identity, revision: 2 }));
    expect(plan({ patch }, { deployment: arrived })).toEqual({ kind: 'calls', calls: [] });
  });
});

describe('an unexpected revision in the cluster', () => {
  const stray = { ...identity, revision: 9 };
  const unexpectedSpec = { ...spec, image: 'stray', args: ['stray'] };
  const deployment = live(toDeployment(unexpectedSpec, stray));

  it('is replaced completely if it is ours', () => {
    const { containers } = after({ patch: { replicas: 3 } }, deployment, { unexpectedSpec }).spec
      .template.spec;
    expect(containers[0]).toMatchObject({ image: spec.image });
    expect(containers[0].args).toBeUndefined();
  });

  it('keeps the replicas of an autoscaler, also if all fields are set', () => {
    const scaled = live(deployment, { spec: { replicas: 10 } });
    const replicasAfter = (patch: object | null, more: Partial<ClusterState>) =>
      after({ patch, spec: { ...spec, image: 'b' } }, scaled, more).spec.replicas;
    for (const patch of [null, { image: 'b' }]) {
      expect(replicasAfter(patch, { autoscaler: 'web' })).toBe(10);
      expect(replicasAfter(patch, { autoscaler: null })).toBe(2);
    }
    // An old backup in which the autoscaler was off.
    const off = live(deployment, { spec: { replicas: 0 } });
    expect(after({ patch: null, spec }, off, { autoscaler: 'web' }).spec.replicas).toBe(2);
  });

  it('loses its items if somebody else has restored it, and the change sets their list', () => {
    const older = { ...spec, env: [{ name: 'OLD', value: '1' }] };
    const undone = { isRevisionOurs: false, unexpectedSpec: older };
    const envAfter = (patch: object) =>
      after({ patch }, live(toDeployment(older, stray)), undone).spec.template.spec.containers[0]
        .env;
    expect(envAfter({ env: spec.env })).toEqual(spec.env);
    expect(envAfter({ replicas: 3 })).toEqual(older.env);
  });

  it('is kept if somebody else has restored it', () => {
    const undone = { isRevisionOurs: false };
    const { containers } = after({ patch: { replicas: 3 } }, deployment, undone).spec.template.spec;
    expect(containers[0].image).toBe('stray');
  });
});

describe('an obstacle', () => {
  it('is an autoscaler, unless it is turned off or on', () => {
    const autoscaler = { autoscaler: 'web' };
    const none = live(toDeployment(spec, identity), { spec: { replicas: 0 } });
    const start = plan({ patch: { replicas: 3 } }, { ...autoscaler, deployment: none });
    expect(start).toMatchObject({ kind: 'calls' });
    expect(plan({ patch: { replicas: 3 } }, autoscaler)).toMatchObject({ obstacle: 'autoscaled' });
    expect(plan({ patch: { replicas: 0 } }, autoscaler)).toMatchObject({ kind: 'calls' });
    const asItIs = { patch: { image: 'b', replicas: 2 } };
    expect(plan(asItIs, autoscaler)).toMatchObject({ kind: 'calls' });
    expect(plan({ patch: { image: 'b' } }, autoscaler)).toMatchObject({ kind: 'calls' });
  });

  it('is a Deployment of another tool, with the advice to adopt it', () => {
    const theirs = live(toDeployment(spec, identity), {
      metadata: { labels: null, annotations: null },
      spec: { selector: { matchLabels: { [labelNames.managedBy]: null } } },
    });
    expect(plan({ patch: { replicas: 3 } }, { deployment: theirs })).toMatchObject({
      obstacle: 'foreign',
      message: expect.stringContaining('Adopt it'),
    });
  });

  it('is an object of another installation', () => {
    const theirs = live(toDeployment(spec, { ...identity, installation: 'i-2' }));
    expect(plan({ patch: { replicas: 3 } }, { deployment: theirs })).toMatchObject({
      obstacle: 'foreign',
      message: expect.stringContaining('another installation'),
    });
    expect(planDeletion(deleting, theirs)).toEqual({ kind: 'calls', calls: [] });
  });

  it('is a Deployment of ours without our labels and annotations, if it is deleted', () => {
    const stripped = live(toDeployment(spec, identity), {
      metadata: { labels: null, annotations: null },
    });
    expect(planDeletion(deleting, stripped)).toMatchObject({
      obstacle: 'foreign',
      message: expect.stringContaining('Delete it with kubectl'),
    });
    const nothing = { kind: 'calls', calls: [] };
    expect(planDeletion({ ...deleting, applied: null }, stripped)).toEqual(nothing);
    const theirs = { spec: { selector: { matchLabels: { [labelNames.managedBy]: null } } } };
    expect(planDeletion(deleting, live(stripped, theirs))).toEqual(nothing);
  });

  it('is an object that is being deleted, with the finalizers that block this', () => {
    const held = live(toDeployment(spec, identity), {
      metadata: { deletionTimestamp: 'now', finalizers: ['example.com/held'] },
    });
    const obstacle = {
      obstacle: 'terminating',
      message: expect.stringContaining('example.com/held'),
    };
    expect(plan({ patch: { replicas: 3 } }, { deployment: held })).toMatchObject(obstacle);
    expect(planDeletion(deleting, held)).toMatchObject(obstacle);
  });
});

it('only knows the revision of replica sets that have the annotations of this request', () => {
  const { metadata } = toDeployment(spec, { ...identity, revision: 40 });
  expect(getPodRevision({ metadata }, identity.requestId)).toBe(40);
  expect(getPodRevision({ metadata }, 'adopted-again')).toBeNull();
  expect(getPodRevision({ metadata: {} }, identity.requestId)).toBeNull();
});
