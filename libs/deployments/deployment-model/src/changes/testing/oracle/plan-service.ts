/** Plans the call for the Service of a deployment. */

import { isObject } from '@windlass/base';
import type { Service } from '@windlass/kube-types';
import type { ClusterState, PlannedCall, WantedChange } from '../../objects.ts';
import { podSelector } from '../../pod-selector.ts';
import { nobody, patchCall, removal, unmarked, wasRemoved } from './calls.ts';
import { itemsOf, mergePatch } from './merge-patch.ts';
import { type DeploymentSpec, type ServiceManifest, toService } from './spec.ts';

/** @param named the spec to compare with (see `contrarySpec`) */
export function planService(
  change: WantedChange,
  state: ClusterState,
  named: DeploymentSpec,
): PlannedCall | null {
  const { identity, spec } = change;
  const selector = state.deployment === null ? undefined : podSelector(state.deployment);
  const wanted = toService(spec, identity, selector);
  const { service: live } = state;
  if (wanted === null) return removal('Service', live, change);
  if (live === null) {
    return wasRemoved('service', change, state)
      ? null
      : { kind: 'Service', verb: 'create', object: wanted };
  }
  const contrary = toService(named, nobody(identity), selector);
  const old = contrary === null ? undefined : unmarked(withForeignPorts(contrary, live));
  // The default type must not replace the type that somebody else has chosen.
  const before =
    old !== undefined && namesServiceType(change) ? { ...old, spec: { ports: [] } } : old;
  return patchCall('Service', live, mergePatch(live, before, withForeignPorts(wanted, live)));
}

/**
 * The Service, with the fields of its live ports that a spec can't have. Without its `nodePort`, a port would get another
 * one, and a load balancer in front of the nodes would lose the application. So a port keeps it as long as its name, its
 * number or its target stays the same. If several ports could have it, the name decides.
 */
function withForeignPorts(manifest: ServiceManifest, { spec }: Service): ServiceManifest {
  const { ports = [] } = manifest.spec;
  const live = itemsOf(spec?.['ports']);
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

/** Also true if a rollback removes the type, because its patch then doesn't contain it. */
function namesServiceType({ patch, spec, applied }: WantedChange): boolean {
  const named = patch === null ? spec : patch;
  if (applied !== null && serviceTypeOf(applied.spec) !== serviceTypeOf(spec)) return true;
  return 'service' in named && isObject(named.service) && 'type' in named.service;
}

function serviceTypeOf({ service }: DeploymentSpec): string {
  return service?.type ?? 'ClusterIP';
}
