import { expect, it } from 'vitest';
import { type DeploymentSpec, toDeployment } from '../spec/index.ts';
import { toMergedDeployment } from './plan-dependents.ts';
import { identity, live, plan, spec } from './testing/plan.ts';

/** Plans a rollback to `wanted`. The other arguments are what kubectl has added to the pods, then and now. */
function rollBack(former: object, present: object, wanted: DeploymentSpec = spec, isTeam = false) {
  const edited = (added: { readonly containers?: readonly object[] }) => {
    const manifest = toDeployment(wanted, identity);
    const containers = [...manifest.spec.template.spec.containers, ...(added.containers ?? [])];
    return live(manifest, { spec: { template: { spec: { ...added, containers } } } });
  };
  const formerTemplate = Reflect.get(Reflect.get(edited(former), 'spec'), 'template');
  const change = {
    operation: 'ROLLBACK',
    patch: { image: 'nginx:1.26' },
    spec: wanted,
    isTeam,
  } as const;
  return plan(change, { deployment: edited(present), formerTemplate });
}

const debug = { name: 'debug', securityContext: { capabilities: { add: ['SYS_ADMIN'] } } };
const mounting = { name: 'logs', volumeMounts: [{ name: 'disk', mountPath: '/node' }] };
const disk = (path: string) => ({ volumes: [{ name: 'disk', hostPath: { path } }] });

it.each([
  ['hostPID', { hostPID: true }, {}],
  ['volumes[0].hostPath', disk('/'), {}],
  ['volumes[0].hostPath', disk('/'), disk('/var/log')],
  ['volumes[0].hostPath', { ...disk('/'), containers: [mounting] }, disk('/')],
  ['capabilities.add[0]', { containers: [debug] }, {}],
  ['capabilities.add[0]', { containers: [debug] }, { containers: [{ ...debug, name: 'vpn' }] }],
  ['privileged', { initContainers: [{ name: 'tune', securityContext: { privileged: true } }] }, {}],
  ['volumes[0].nfs', { volumes: [{ name: 'home', nfs: { server: 'nas', path: '/' } }] }, {}],
  ['nodeName', { nodeName: 'control-1' }, {}],
  ['priorityClassName', { priorityClassName: 'system-node-critical' }, {}],
])("a rollback doesn't restore a right that somebody has removed: %s", (name, former, present) => {
  expect(rollBack(former, present)).toMatchObject({
    obstacle: 'node-access',
    message: expect.stringContaining(name),
  });
  expect(rollBack(former, former).kind).toBe('calls');
});

it('only a team gets a removed Secret back', () => {
  const former = { containers: [{ name: 'agent', envFrom: [{ secretRef: { name: 'vault' } }] }] };
  expect(rollBack(former, {}).kind).toBe('obstacle');
  expect(rollBack(former, {}, spec, true).kind).toBe('calls');
  // The spec may only have kept it.
  expect(rollBack(former, {}, { ...spec, imagePullSecrets: ['vault'] }).kind).toBe('obstacle');
});

it("nobody gets a removed claim back, because it may be a database's", () => {
  const former = {
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'db-x7k2p-1' } }],
  };
  expect(rollBack(former, {}, spec, true).kind).toBe('obstacle');
  expect(rollBack(former, former, spec, true).kind).toBe('calls');
});

it('a rollback keeps a Secret that an operator has given to the main container, but not after its removal', () => {
  const edited = toDeployment({ ...spec, envFrom: [{ secretRef: { name: 'corp-ca' } }] }, identity);
  const change = { operation: 'ROLLBACK', patch: { image: 'nginx:1.26' } } as const;
  const formerTemplate = edited.spec.template;
  expect(plan(change, { formerTemplate, deployment: live(edited) }).kind).toBe('calls');
  expect(plan(change, { formerTemplate }).kind).toBe('obstacle');
});

it('a rollback keeps the rights of a container that has moved in the list', () => {
  expect(rollBack({ containers: [{ name: 'logs' }, debug] }, { containers: [debug] }).kind).toBe(
    'calls',
  );
});

it('a rollback restores the rights of the spec, which the API has checked', () => {
  const wanted = { ...spec, securityContext: { privileged: true } };
  const formerTemplate = toDeployment(wanted, identity).spec.template;
  const change = {
    operation: 'ROLLBACK',
    patch: { securityContext: wanted.securityContext },
  } as const;
  expect(plan(change, { formerTemplate }).kind).toBe('calls');
});

it('a restored sidecar must be restricted if the spec is', () => {
  const securityContext = {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  } as const;
  const former = { containers: [{ name: 'logs', securityContext: { runAsUser: 0 } }] };
  expect(rollBack(former, {}).kind).toBe('calls');
  expect(rollBack(former, {}, { ...spec, securityContext }).kind).toBe('obstacle');
});

it("a rollback doesn't restore a reserved label that somebody has removed", () => {
  const manifest = toDeployment(spec, identity);
  const { template } = manifest.spec;
  const kept = { ...template.metadata.labels, tier: 'a' };
  const metadata = { labels: { ...kept, 'cnpg.io/cluster': 'orders-x7k2p' } };
  const change = { operation: 'ROLLBACK', patch: { image: 'nginx:1.26' } } as const;
  const planned = plan(change, { formerTemplate: { ...template, metadata } });
  expect(JSON.stringify(planned)).toContain('"tier"');
  expect(JSON.stringify(planned)).not.toContain('cnpg.io');
});

it.each([
  { former: 'true', declared: undefined, restored: 'true' },
  { former: 'billing/agent', declared: undefined, restored: undefined },
  { former: 'billing/agent', declared: 'true', restored: 'true' },
  { former: 'billing/agent', declared: 'billing/agent', restored: 'billing/agent' },
])(
  'a rollback only restores harmless or checked values of annotations: %j',
  ({ former, declared, restored }) => {
    const name = 'instrumentation.opentelemetry.io/inject-java';
    const wanted = { ...spec, ...(declared && { annotations: { [name]: declared } }) };
    const edited = toDeployment({ ...spec, annotations: { [name]: former } }, identity);
    const change = { operation: 'ROLLBACK', patch: { image: 'nginx:1.26' }, spec: wanted } as const;
    const planned = plan(change, { formerTemplate: edited.spec.template });
    if (planned.kind !== 'calls') throw new Error(planned.message);
    const next = toMergedDeployment(live(toDeployment(spec, identity)), planned.calls);
    expect(next.spec?.template.metadata?.annotations?.[name]).toBe(restored);
  },
);
