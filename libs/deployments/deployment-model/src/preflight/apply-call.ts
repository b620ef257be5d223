import type { KubeObject, Service } from '@windlass/kube-model';
import type { PlannedCall } from '../changes/objects.ts';
import { applyMergePatch } from '../spec/index.ts';

/** The object as it will be after the call, if there is one. Null: the object won't exist. */
export function applyCall(
  live: KubeObject | null,
  call: PlannedCall | undefined,
): KubeObject | null {
  if (call === undefined || call.verb === 'own') return live;
  if (call.verb === 'delete') return null;
  const written = call.verb === 'create' ? call.object : applyMergePatch(live, call.patch);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a call keeps the shape
  const object = written as KubeObject;
  return call.kind === 'Service' ? withDefaultTargets(object) : object;
}

/** Kubernetes fills in a missing target. */
function withDefaultTargets(service: Service): Service {
  const ports = (service.spec?.ports ?? []).map((each) => ({ targetPort: each.port, ...each }));
  return { ...service, spec: { ...service.spec, ports } };
}
