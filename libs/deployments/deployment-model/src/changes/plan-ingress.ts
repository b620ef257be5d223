/** Plans the call for the Ingress of a deployment. */
import type { Ingress } from '@windlass/kube-types';
import { type IngressManifest, toIngress } from '../spec/index.ts';
import { nameMetadata, patchCall, removal, wasRemoved } from './calls.ts';
import { merge, toMergePatch } from './merge.ts';
import type { ClusterState, PlannedCall, WantedChange } from './objects.ts';
import type { Baseline } from './plan-deployment.ts';

export function planIngress(
  change: WantedChange,
  state: ClusterState,
  { before, named }: Baseline,
): PlannedCall | null {
  const { identity, spec } = change;
  const desired = toIngress(spec, identity);
  const { ingress: live } = state;
  if (desired === null) return removal('Ingress', live, change);
  if (live === null) {
    return wasRemoved('ingress', change, state)
      ? null
      : { kind: 'Ingress', verb: 'create', object: desired };
  }
  const old = toIngress(before, identity);
  const sides = {
    before: old && withCertificate(old, live),
    after: withCertificate(desired, live),
    named: {
      metadata: nameMetadata(identity, { labels: named['labels'] }),
      spec: named['ingress'] && desired.spec,
    },
  };
  return patchCall('Ingress', live, toMergePatch(live, merge(live, sides)));
}

/** A spec can't name a certificate, so the one that somebody else has chosen stays. */
function withCertificate(manifest: IngressManifest, { spec }: Ingress): IngressManifest {
  const [theirs] = spec?.tls ?? [];
  const [ours] = manifest.spec.tls ?? [];
  return { ...manifest, spec: { ...manifest.spec, tls: [{ ...theirs, ...ours }] } };
}
