import { describe, expect, it } from 'vitest';
import { live } from '../changes/testing/plan.ts';
import type { PodPolicy } from '../policy/index.ts';
import { type AdoptionInput, checkAdoption } from './check-adoption.ts';
import { checkAdopter } from './namespace.ts';

const app = { name: 'app', image: 'shop:1' };
const proxy = { name: 'proxy', image: 'envoy:1' };
const policy: PodPolicy = {
  podSecurity: 'baseline',
  imagesAllowed: [],
  imageVersionRequired: false,
  secretsShared: [],
  podFieldsAllowed: [],
};
const input: AdoptionInput = {
  identifier: 'web.shop',
  container: null,
  from: null,
  installation: 'i-1',
  policy,
  databaseOwners: new Map([['orders-x7k2p-1', 'self']]),
  isAdmin: false,
};

function check(edit: object, more: Partial<AdoptionInput> = {}) {
  const deployment = live(
    { spec: { replicas: 2, template: { spec: { containers: [app] } } } },
    edit,
  );
  const checked = checkAdoption(deployment, { ...input, ...more });
  return checked.ok ? checked.value : checked.error;
}

const withPod = (spec: object, metadata = {}) => ({ spec: { template: { metadata, spec } } });
const conflict = (text: string) => ({ kind: 'conflict', message: expect.stringContaining(text) });

describe('the spec', () => {
  it('has what runs, without defaults and the labels of Kubernetes', () => {
    const labels = { app: 'shop', 'app.kubernetes.io/name': 'shop' };
    const securityContext = { runAsNonRoot: true };
    const rollout = {
      paused: true,
      minReadySeconds: 5,
      revisionHistoryLimit: 10,
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: '25%', maxUnavailable: 0 } },
    };
    const { spec } = withPod({ containers: [{ ...app, securityContext }] }, { labels });
    expect(check({ spec: { ...spec, ...rollout } })).toEqual({
      container: 'app',
      selectorLabels: {},
      managedBy: null,
      spec: {
        image: 'shop:1',
        replicas: 2,
        labels: { app: 'shop' },
        containerSecurityContext: securityContext,
        minReadySeconds: 5,
        strategy: { type: 'RollingUpdate', maxUnavailable: 0 },
      },
    });
  });

  it('describes the container that is named, or else the default one', () => {
    const pod = { containers: [proxy, app] };
    const marked = withPod(pod, {
      annotations: { 'kubectl.kubernetes.io/default-container': 'app' },
    });
    const problem = {
      field: 'container',
      message: 'must name the main container: one of proxy, app',
    };
    expect(check(withPod(pod))).toEqual({ kind: 'invalid', problem });
    expect(check(marked, { container: 'other' })).toEqual({ kind: 'invalid', problem });
    expect(check(marked)).toMatchObject({ container: 'app', spec: { image: 'shop:1' } });
    expect(check(marked, { container: 'proxy' })).toMatchObject({ spec: { image: 'envoy:1' } });
  });
});

describe('conflicts', () => {
  const managedBy = 'app.kubernetes.io/managed-by';
  const helm = { [managedBy]: 'Helm' };

  it.each([
    ['helm', { labels: helm }],
    ['helm', { annotations: { 'meta.helm.sh/release-name': 'web' } }],
    ['argocd', { labels: helm, annotations: { 'argocd.argoproj.io/tracking-id': 'web' } }],
    [
      'argocd',
      {
        labels: { 'app.kubernetes.io/instance': 'web' },
        managedFields: [{ manager: 'argocd-controller' }],
      },
    ],
    ['flux', { labels: { ...helm, 'helm.toolkit.fluxcd.io/name': 'web' } }],
    ['flux', { labels: { 'kustomize.toolkit.fluxcd.io/name': 'web' } }],
  ] as const)('the marks of %s need its name: %j', (tool, metadata) => {
    for (const from of [null, 'helm', 'argocd', 'flux'] as const) {
      const expected =
        from === tool
          ? { container: 'app' }
          : { kind: 'conflict', next: [{ object: { from: tool } }] };
      expect(check({ metadata }, { from })).toMatchObject(expected);
    }
  });

  it.each([
    ['belongs to the Rollout shop', { ownerReferences: [{ kind: 'Rollout', name: 'shop' }] }],
    ['being deleted', { deletionTimestamp: '2031-01-01T00:00:00Z' }],
    ['another installation', { annotations: { 'windlass.dev/installation': 'i-2' } }],
    ['another installation', { labels: { [managedBy]: 'windlass' } }],
  ])('%s', (text, metadata) => {
    expect(check({ metadata })).toMatchObject(conflict(text));
  });

  it.each([
    [{ annotations: { 'windlass.dev/installation': 'i-2' } }, { action: 'takeover', id: 'i-2' }],
    [{ labels: helm }, { action: 'adopt', target: { name: 'web.shop' }, object: { from: 'helm' } }],
  ])('has a step with a condition for %j', (metadata, step) => {
    expect(check({ metadata })).toMatchObject({
      next: [{ ...step, condition: expect.any(String) }],
    });
  });

  it('remembers the old label, unless it is a copy of ours', () => {
    expect(check({ metadata: { labels: helm } }, { from: 'helm' })).toMatchObject({
      managedBy: 'Helm',
    });
    const copy = {
      labels: { [managedBy]: 'windlass' },
      annotations: { 'windlass.dev/installation': 'i-1' },
    };
    expect(check({ metadata: copy })).toMatchObject({ managedBy: null });
  });
});

describe('Pod Security', () => {
  const sidecar = (fields: object) => ({ containers: [app, { ...proxy, ...fields }] });
  const secured = (securityContext: object) => sidecar({ securityContext });
  const brokenBy = (edit: object, podSecurity: PodPolicy['podSecurity']) => {
    const checked = check(edit, {
      container: 'app',
      policy: { ...policy, podSecurity },
      isAdmin: true,
    });
    const violations = 'violations' in checked ? checked.violations : [];
    return violations.map(({ field }) => field.replace('spec.template.', ''));
  };

  it.each([
    ['hostPID', { hostPID: true }],
    ['volumes[0].hostPath', { volumes: [{ name: 'root', hostPath: { path: '/' } }] }],
    [
      'securityContext.sysctls[0].name',
      { securityContext: { sysctls: [{ name: 'kernel.msgmax' }] } },
    ],
    [
      'securityContext.seLinuxOptions.type',
      { securityContext: { seLinuxOptions: { type: 'spc_t' } } },
    ],
    [
      'initContainers[0].securityContext.privileged',
      { initContainers: [{ securityContext: { privileged: true } }] },
    ],
    ['containers[1].ports[0].hostPort', sidecar({ ports: [{ hostPort: 80 }] })],
    [
      'containers[1].lifecycle.preStop.httpGet.host',
      sidecar({ lifecycle: { preStop: { httpGet: { host: 'node' } } } }),
    ],
    [
      'containers[1].securityContext.capabilities.add[1]',
      secured({ capabilities: { add: ['KILL', 'NET_ADMIN'] } }),
    ],
    ['containers[1].securityContext.procMount', secured({ procMount: 'Unmasked' })],
    [
      'containers[1].securityContext.seccompProfile.type',
      secured({ seccompProfile: { type: 'Unconfined' } }),
    ],
    [
      'containers[1].securityContext.appArmorProfile.type',
      secured({ appArmorProfile: { type: 'Unconfined' } }),
    ],
  ])('baseline rejects %s', (field, pod) => {
    expect(brokenBy(withPod(pod), 'baseline')).toEqual([`spec.${field}`]);
    expect(brokenBy(withPod(pod), 'privileged')).toEqual([]);
  });

  it('baseline rejects an annotation that turns off AppArmor', () => {
    const name = 'container.apparmor.security.beta.kubernetes.io/app';
    const annotated = (value: string) => withPod({}, { annotations: { [name]: value } });
    expect(brokenBy(annotated('unconfined'), 'baseline')).toEqual([
      `metadata.annotations["${name}"]`,
    ]);
    expect(brokenBy(annotated('runtime/default'), 'baseline')).toEqual([]);
  });

  it('restricted checks each container, with what it inherits from the pod', () => {
    const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
    const pod = {
      securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
      containers: [
        { ...app, securityContext },
        { ...proxy, securityContext: { runAsNonRoot: false, runAsUser: 0 } },
      ],
      volumes: [{ persistentVolumeClaim: {} }, { nfs: {} }],
    };
    const settings = ['allowPrivilegeEscalation', 'runAsNonRoot', 'runAsUser', 'capabilities.drop'];
    expect(brokenBy(withPod(pod), 'restricted')).toEqual([
      'spec.volumes[1]',
      ...settings.map((name) => `spec.containers[1].securityContext.${name}`),
    ]);
  });
});

describe('reserved nodes', () => {
  const ordinary = { key: 'gpu', operator: 'Exists' };

  it.each([
    ['tolerations[0].key', { tolerations: [{ operator: 'Exists' }] }],
    ['tolerations[1].key', { tolerations: [ordinary, { key: 'CriticalAddonsOnly' }] }],
    ['nodeName', { nodeName: 'control-plane-1' }],
    ['priorityClassName', { priorityClassName: 'system-node-critical' }],
  ])('only admins adopt pods with this %s', (field, pod) => {
    expect(
      check(withPod(pod), {
        policy: { ...policy, podSecurity: 'privileged', podFieldsAllowed: ['*'] },
      }),
    ).toMatchObject({
      violations: [{ rule: 'Reserved Nodes', field: `spec.template.spec.${field}` }],
    });
    expect(check(withPod(pod), { isAdmin: true })).toMatchObject({ container: 'app' });
  });
});

describe('the rest of the policy', () => {
  const volume = (source: object) => ({ volumes: [{ name: 'data', ...source }] });

  it.each([
    ['priorityClassName', { priorityClassName: 'high' }],
    ['newField', { newField: true }],
    ['volumes[0].csi', volume({ csi: { driver: 'secrets-store.csi.k8s.io' } })],
    [
      'volumes[0].persistentVolumeClaim.claimName',
      volume({ persistentVolumeClaim: { claimName: 'orders-x7k2p-1' } }),
    ],
  ])('only admins adopt pods with %s', (field, pod) => {
    expect(check(withPod(pod))).toMatchObject({
      violations: [{ field: `spec.template.spec.${field}` }],
    });
    expect(check(withPod(pod), { isAdmin: true })).toMatchObject({ container: 'app' });
  });

  it('members adopt what a team can have, with the defaults of Kubernetes', () => {
    const pod = {
      ...volume({ persistentVolumeClaim: { claimName: 'shop' } }),
      tolerations: [{ key: 'gpu', operator: 'Exists' }],
      schedulerName: 'default-scheduler',
    };
    expect(check(withPod(pod))).toMatchObject({ container: 'app' });
  });

  it("checks a sidecar's image, except in a takeover", () => {
    const metadata = {
      labels: { 'app.kubernetes.io/managed-by': 'windlass' },
      annotations: { 'windlass.dev/installation': 'i-1' },
    };
    const edit = { ...withPod({ containers: [proxy, app] }), metadata };
    const more = {
      container: 'app',
      isAdmin: true,
      policy: { ...policy, imagesAllowed: ['shop'] },
    };
    expect(check(edit, more)).toMatchObject({
      violations: [{ field: 'spec.template.spec.containers[0].image' }],
    });
    const takeover = { installation: 'i-1', identifier: 'shop' };
    expect(check(edit, { ...more, takeover })).toMatchObject({ container: 'app' });
  });
});

it('members adopt in their namespaces, and admins in all that are not reserved', () => {
  const rules = (namespace: string, isOpen: boolean | null, isAdmin = false) => {
    const team = isOpen === null ? null : { isOpen, hosts: [] };
    const violations = checkAdopter({ namespace, team }, isAdmin, {
      ownNamespace: 'windlass',
    });
    return violations.map(({ rule }) => rule);
  };
  expect([rules('shop', true), rules('default', null, true)]).toEqual([[], []]);
  expect([rules('shop', false), rules('default', null)]).toEqual([['Adoption'], ['Adoption']]);
  expect([...rules('kube-system', true), ...rules('windlass', null, true)]).toEqual([
    'Reserved Namespace',
    'Reserved Namespace',
  ]);
});
