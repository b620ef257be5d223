/**
 * The default `preStop` hook. Kubernetes stops a pod while proxies still send it requests, because
 * they learn of its deletion at the same time. A short sleep lets them catch up.
 */
import { canonicalJson } from '@windlass/base';
import type { PodTemplate } from '@windlass/kube-model';
import { compact, type Fields, toFields, toItems, unlessEmpty } from '../pod/fields.ts';
import type { DeploymentSpec } from './types.ts';

const defaultHook = { sleep: { seconds: 5 } };
/** The sleep counts towards the grace period, and the program needs some of that too. */
const graceSecondsMin = 10;

export function needsPreStop(spec: DeploymentSpec): boolean {
  const { service, preStopSleep = true, terminationGracePeriodSeconds = graceSecondsMin } = spec;
  return service !== undefined && preStopSleep && terminationGracePeriodSeconds >= graceSecondsMin;
}

/**
 * Adds or removes the hook in each container of the spec that has no other one. Sidecars get it
 * too: they may serve the port, or proxy the main container's requests.
 */
export function withPreStop(template: Fields, spec: DeploymentSpec, main: string): Fields {
  const { terminationGracePeriodSeconds: grace = graceSecondsMin } = toFields(template['spec']);
  const isNeeded = needsPreStop(spec) && Number(grace) >= graceSecondsMin;
  const names = [{ ...spec, name: main }, ...(spec.containers ?? [])]
    .filter(({ lifecycle }) => lifecycle?.preStop === undefined)
    .map(({ name }) => name);
  return setHook(template, names, isNeeded ? defaultHook : undefined);
}

/** The template as its spec describes it. Null unless all containers have a hook. */
export function withoutPreStop(template: PodTemplate): Fields | null {
  const { containers = [] } = template.spec ?? {};
  if (!containers.every(({ lifecycle }) => lifecycle?.preStop)) return null;
  return setHook(
    template,
    containers.map(({ name }) => name),
    undefined,
  );
}

function setHook(template: Fields, names: readonly unknown[], preStop: object | undefined): Fields {
  const pod = toFields(template['spec']);
  const containers = toItems(pod['containers']).map((container) => {
    const hooks = toFields(container['lifecycle']);
    const isOwnHook = canonicalJson(hooks['preStop'] ?? defaultHook) !== canonicalJson(defaultHook);
    if (isOwnHook || hooks['preStop'] === preStop || !names.includes(container['name']))
      return container;
    return compact({ ...container, lifecycle: unlessEmpty(compact({ ...hooks, preStop })) });
  });
  return { ...template, spec: { ...pod, containers } };
}
