import { eventually } from '@windlass/testkit';
import type { Kubectl } from './kubectl.ts';

/** Lets a cluster hold the stores of the Barman Cloud plugin. It doesn't validate them. */
export async function defineObjectStores(kubectl: Kubectl): Promise<void> {
  const name = 'objectstores.barmancloud.cnpg.io';
  const schema = {
    openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
  };
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name },
    spec: {
      group: 'barmancloud.cnpg.io',
      scope: 'Namespaced',
      names: { kind: 'ObjectStore', plural: 'objectstores' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };
  await kubectl(['create', '--filename=-'], { items: [definition] });
  await eventually(() => kubectl(['get', name]));
}
