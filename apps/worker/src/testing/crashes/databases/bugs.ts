/** Deliberate bugs, one for each invariant. None of them shows in an undisturbed run. */
import { newUuid } from '@windlass/base';
import { toResourceKey } from '@windlass/database-model';
import { fieldManager } from '@windlass/kube';
import type { AdvanceDeps } from '../../../databases/advance-database.ts';

type Bug = {
  readonly description: string;
  /** The scenario and the fault that reveal it. */
  readonly name: string;
  readonly fault: string;
  /** A part of the failure's message. */
  readonly symptom: string;
  readonly add: (deps: AdvanceDeps) => AdvanceDeps;
};

export const bugs: readonly Bug[] = [
  {
    description: 'the data is only protected after the deletion',
    name: 'kubedb:delete-with-edited-policy',
    fault: 'die-after',
    symptom: 'The data of the volume data-orders-abc12-0 is lost.',
    add: protectDataLate,
  },
  {
    description: 'a repeated check restarts the deployments again',
    name: 'kubedb:rotate-credentials',
    fault: 'die-after',
    symptom: 'state.restarts is 2, but should be 1.',
    add: forgetRestarts,
  },
  {
    description: 'a worker records its result without its lease',
    name: 'kubedb:resize',
    fault: 'pause-longer',
    symptom: 'The user sees memory "2Gi", but the cluster has "4Gi".',
    add: ignoreLostLease,
  },
];

function protectDataLate(deps: AdvanceDeps): AdvanceDeps {
  const { kube } = deps;
  const jsonPatch: typeof kube.jsonPatch = (kind, key) => kube.get(kind, key);
  const remove: typeof kube.delete = async (kind, key) => {
    await kube.delete(kind, key);
    return kube.mergePatch(kind, key, { spec: { deletionPolicy: 'Halt' } }, { fieldManager });
  };
  return { ...deps, kube: { ...kube, jsonPatch, delete: remove } };
}

function forgetRestarts(deps: AdvanceDeps): AdvanceDeps {
  const restart: typeof deps.secretUsers.restart = (input) =>
    deps.secretUsers.restart({ ...input, unless: { id: newUuid() } });
  return { ...deps, secretUsers: { restart } };
}

function ignoreLostLease(deps: AdvanceDeps): AdvanceDeps {
  const { store } = deps;
  const recordAndRelease: typeof store.recordAndRelease = async (lease, update) => {
    const released = await store.recordAndRelease(lease, update);
    if (released !== null) return released;
    const { resourceName: name, namespace } = lease.database;
    const again = await store.leaseDatabase(toResourceKey({ name, namespace }), 1_000);
    if (again.kind !== 'leased') return null;
    return store.recordAndRelease({ ...lease, token: again.lease.token }, update);
  };
  return { ...deps, store: { ...store, recordAndRelease } };
}
