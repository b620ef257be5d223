/** Plans the calls for the Service and the Ingress of a deployment. */

import type { Ingress, Service } from '@windlass/kube-types';
import { toFields, toItems } from '../pod/fields.ts';
import { type IngressManifest, type ServiceManifest, toIngress, toService } from '../spec/index.ts';
import { planCreateCall, planRemoval, podSelector, toPatchCall, withOwnMetadata } from './calls.ts';
import { merge, toMergePatch } from './merge.ts';
import type { ClusterState, DesiredChange, PlannedCall } from './objects.ts';
import type { Baseline } from './plan-deployment.ts';

export function planService(
  change: DesiredChange,
  state: ClusterState,
  { before, named }: Baseline,
): PlannedCall | null {
  const { identity, spec } = change;
  const selector = state.deployment === null ? undefined : podSelector(state.deployment);
  const desired = toService(spec, identity, selector);
  const { service: live } = state;
  if (desired === null) return planRemoval('Service', live, change);
  if (live === null) return planCreateCall('Service', desired, change, state);
  const old = toService(before, identity, selector);
  // The default type must not overwrite a type that was set outside of Windlass.
  const { type } = toFields(named['service']);
  const sides = {
    before: old && withForeignPorts(old, live),
    after: withForeignPorts(desired, live),
    named: {
      metadata: withOwnMetadata(identity, { labels: named['labels'] }),
      spec: named['service'] && { type, ports: desired.spec.ports },
    },
  };
  return toPatchCall('Service', live, toMergePatch(live, merge(live, sides)));
}

/**
 * Copies fields that a spec can't set, such as `nodePort`, from the live ports. A new node port
 * would break an external load balancer. Ports are matched by name, number or target port; the name
 * takes precedence.
 */
function withForeignPorts(manifest: ServiceManifest, { spec }: Service): ServiceManifest {
  const { ports = [] } = manifest.spec;
  const live = toItems(spec?.['ports']);
  const former = new Map<(typeof ports)[number], (typeof live)[number]>();
  for (const field of ['name', 'port', 'targetPort'] as const) {
    for (const port of ports) {
      // Kubernetes fills in a missing target.
      const value = field === 'targetPort' ? (port.targetPort ?? port.port) : port[field];
      const isFormer = (each: (typeof live)[number]) =>
        each[field] === value && each['protocol'] === port.protocol;
      const taken = new Set(former.values());
      const found = live.find((each) => !taken.has(each) && isFormer(each));
      if (found !== undefined && !former.has(port)) former.set(port, found);
    }
  }
  const merged = ports.map((port) => {
    const { name: _name, targetPort: _targetPort, ...foreign } = former.get(port) ?? {};
    return { ...foreign, ...port };
  });
  return { ...manifest, spec: { ...manifest.spec, ports: merged } };
}

export function planIngress(
  change: DesiredChange,
  state: ClusterState,
  { before, named }: Baseline,
): PlannedCall | null {
  const { identity, spec } = change;
  const desired = toIngress(spec, identity);
  const { ingress: live } = state;
  if (desired === null) return planRemoval('Ingress', live, change);
  if (live === null) return planCreateCall('Ingress', desired, change, state);
  const old = toIngress(before, identity);
  const sides = {
    before: old && withCertificate(old, live),
    after: withCertificate(desired, live),
    named: {
      metadata: withOwnMetadata(identity, { labels: named['labels'] }),
      spec: named['ingress'] && desired.spec,
    },
  };
  return toPatchCall('Ingress', live, toMergePatch(live, merge(live, sides)));
}

/** A spec can't set a TLS certificate, so keep the one that was set outside of Windlass. */
function withCertificate(manifest: IngressManifest, { spec }: Ingress): IngressManifest {
  const [theirs] = spec?.tls ?? [];
  const [ours] = manifest.spec.tls ?? [];
  return { ...manifest, spec: { ...manifest.spec, tls: [{ ...theirs, ...ours }] } };
}
