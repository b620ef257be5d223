/** Checks with the API server what service accounts are allowed to do. */
import type { Kubectl } from './kubectl.ts';

/** The resource has the same format as in `kubectl auth can-i`: `deployments.apps`, `pods/log`. */
export type Question = readonly [verb: string, resource: string];

export function of(resource: string, ...verbs: readonly string[]): readonly Question[] {
  return verbs.map((verb) => [verb, resource] as const);
}

/** Returns the requests that are denied. @param account `<namespace>:<name>` */
export async function listDeniedRequests(
  account: string,
  {
    kubectl,
    namespace,
    questions,
  }: {
    readonly kubectl: Kubectl;
    readonly namespace: string;
    readonly questions: readonly Question[];
  },
): Promise<readonly Question[]> {
  if (questions.length === 0) return [];
  const user = `system:serviceaccount:${account}`;
  const reviews = questions.map(([verb, target]) => {
    const [path = '', subresource = ''] = target.split('/');
    const [resource, ...group] = path.split('.');
    const resourceAttributes = { namespace, verb, group: group.join('.'), resource, subresource };
    const spec = { user, groups: ['system:serviceaccounts'], resourceAttributes };
    return { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec };
  });
  const form = 'jsonpath={.status.allowed}{"\\n"}';
  const responses = await kubectl(['create', '-o', form, '-f', '-'], { items: reviews });
  const allowed = responses.trimEnd().split('\n');
  if (allowed.length !== questions.length)
    throw new Error(`expected one result per review: ${responses}`);
  return questions.filter((_, index) => allowed[index] !== 'true');
}
