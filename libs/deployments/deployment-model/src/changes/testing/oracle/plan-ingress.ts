/** Plans the call for the Ingress of a deployment. */
import type { Ingress } from '@windlass/kube-types';
import type { ClusterState, PlannedCall, WantedChange } from '../../objects.ts';
import { nobody, patchCall, removal, unmarked, wasRemoved } from './calls.ts';
import { itemsOf, mergePatch } from './merge-patch.ts';
import { type DeploymentSpec, type IngressManifest, toIngress } from './spec.ts';

/** @param named the spec to compare with (see `contrarySpec`) */
export function planIngress(
  change: WantedChange,
  state: ClusterState,
  named: DeploymentSpec,
): PlannedCall | null {
  const { identity, spec, applied } = change;
  const wanted = toIngress(spec, identity);
  const { ingress: live } = state;
  if (wanted === null) return removal('Ingress', live, change);
  if (live === null) {
    return wasRemoved('ingress', change, state)
      ? null
      : { kind: 'Ingress', verb: 'create', object: wanted };
  }
  // A change of the Service only replaces the rules if its port is another one.
  const { service } = applied?.spec ?? {};
  const contrary = toIngress({ ...named, ...(service && { service }) }, nobody(identity));
  const before = contrary === null ? undefined : unmarked(withCertificate(contrary, live));
  return patchCall('Ingress', live, mergePatch(live, before, withCertificate(wanted, live)));
}

/** A spec can't name a certificate, so the one that somebody else has chosen stays. */
function withCertificate(manifest: IngressManifest, { spec }: Ingress): IngressManifest {
  const [theirs] = itemsOf(spec?.['tls']);
  const [ours] = manifest.spec.tls ?? [];
  return { ...manifest, spec: { ...manifest.spec, tls: [{ ...theirs, ...ours }] } };
}
