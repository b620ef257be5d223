/** A namespace for each test, in the run's shared control plane. */
import { randomBytes } from 'node:crypto';
import { eventually } from '../eventually.ts';
import { type KubeRequester, kubeRequester } from '../servers/kubernetes/kube-request.ts';
import {
  createNamespace,
  deleteNamespace,
  serviceAccountExists,
} from '../servers/kubernetes/objects.ts';
import { requestFromBroker } from './broker-client.ts';

export type TestKubernetes = {
  /** Kubeconfig of a cluster administrator. */
  readonly kubeconfigPath: string;
  /** A namespace that is ready for pods. */
  readonly namespace: string;
  /** Starts to delete the namespace. The cluster deletes its contents later. */
  readonly drop: () => Promise<void>;
};

/** The controllers create it within milliseconds, unless other tests keep them busy. */
const serviceAccountDeadlineMs = 45_000;

/** @param options.kubedb also starts a stand-in for KubeDB, which manages databases */
export async function testKubernetes(
  options: { readonly kubedb?: boolean } = {},
): Promise<TestKubernetes> {
  const resource = options.kubedb === true ? 'kubedb' : 'kubernetes';
  const { kubeconfigPath } = await requestFromBroker(resource);
  const namespace = `test-${randomBytes(6).toString('hex')}`;
  await withRequester(kubeconfigPath, async (requester) => {
    await createNamespace(requester, namespace);
    await eventually(() => serviceAccountExists(requester, namespace), {
      deadlineMs: serviceAccountDeadlineMs,
    });
  });
  const drop = () =>
    withRequester(kubeconfigPath, (requester) => deleteNamespace(requester, namespace));
  return { kubeconfigPath, namespace, drop };
}

async function withRequester(
  kubeconfigPath: string,
  work: (requester: KubeRequester) => Promise<void>,
): Promise<void> {
  const requester = kubeRequester(kubeconfigPath);
  try {
    await work(requester);
  } finally {
    requester.close();
  }
}
