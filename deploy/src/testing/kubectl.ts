/** Runs kubectl on a test's cluster. */
import { locateServers, succeed } from '@windlass/testkit';

/** Objects for `-f -`. */
type ObjectList = { readonly items: readonly object[] };

/** Returns the standard output. If it fails, rejects with the output. */
export type Kubectl = (args: readonly string[], input?: ObjectList) => Promise<string>;

export function createKubectl(kubeconfigPath: string): Kubectl {
  const options = (input: ObjectList | undefined) =>
    input === undefined
      ? {}
      : { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', ...input }) };
  return (args, input) => {
    const all = ['--kubeconfig', kubeconfigPath, ...args];
    return succeed(locateServers().path('kubectl'), all, options(input));
  };
}
