/** Checks with the API server what service accounts are allowed to do. */
import type { Kubectl } from './kubectl.ts';

/** The resource has the same format as in `kubectl auth can-i`: `deployments.apps`, `pods/log`. */
export type AccessRequest = readonly [verb: string, resource: string];

export function of(resource: string, ...verbs: readonly string[]): readonly AccessRequest[] {
  return verbs.map((verb) => [verb, resource] as const);
}

/** Returns the requests that are denied. @param account `<namespace>:<name>` */
export async function listDeniedRequests(
  account: string,
  options: { kubectl: Kubectl; namespace: string; requests: readonly AccessRequest[] },
): Promise<readonly AccessRequest[]> {
  const { kubectl, namespace, requests } = options;
  if (requests.length === 0) return [];
  const user = `system:serviceaccount:${account}`;
  const reviews = requests.map(([verb, target]) => {
    const [path = '', subresource = ''] = target.split('/');
    const [resource, ...group] = path.split('.');
    const resourceAttributes = { namespace, verb, group: group.join('.'), resource, subresource };
    const spec = { user, groups: ['system:serviceaccounts'], resourceAttributes };
    return { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec };
  });
  const format = 'jsonpath={.status.allowed}{"\\n"}';
  const output = await kubectl(['create', '-o', format, '-f', '-'], { items: reviews });
  const allowed = output.trimEnd().split('\n');
  if (allowed.length !== requests.length) throw new Error(`unexpected output: ${output}`);
  return requests.filter((_, index) => allowed[index] !== 'true');
}
