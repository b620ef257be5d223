/** Plans the call for the Service of a deployment. */

import type { Service } from '@windlass/kube-types';
import { toFields, toItems } from '../pod/fields.ts';
import { type ServiceManifest, toService } from '../spec/index.ts';
import { nameMetadata, patchCall, removal, wasRemoved } from './calls.ts';
import { merge, toMergePatch } from './merge.ts';
import type { ClusterState, PlannedCall, WantedChange } from './objects.ts';
import type { Baseline } from './plan-deployment.ts';
import { podSelector } from './pod-selector.ts';

export function planService(
  change: WantedChange,
  state: ClusterState,
  { before, named }: Baseline,
): PlannedCall | null {
  const { identity, spec } = change;
  const selector = state.deployment === null ? undefined : podSelector(state.deployment);
  const desired = toService(spec, identity, selector);
  const { service: live } = state;
  if (desired === null) return removal('Service', live, change);
  if (live === null) {
    return wasRemoved('service', change, state)
      ? null
      : { kind: 'Service', verb: 'create', object: desired };
  }
  const old = toService(before, identity, selector);
  // The default type must not replace the type that somebody else has chosen.
  const { type } = toFields(named['service']);
  const sides = {
    before: old && withForeignPorts(old, live),
    after: withForeignPorts(desired, live),
    named: {
      metadata: nameMetadata(identity, { labels: named['labels'] }),
      spec: named['service'] && { type, ports: desired.spec.ports },
    },
  };
  return patchCall('Service', live, toMergePatch(live, merge(live, sides)));
}

/**
 * The Service, with the fields of its live ports that a spec can't have. Without its `nodePort`, a port would get another
 * one, and a load balancer in front of the nodes would lose the application. So a port keeps it as long as its name, its
 * number or its target stays the same. If several ports could have it, the name decides.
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
