/**
 * Pods with access to their node can take it over. The API accepts no such spec, so only somebody with
 * kubectl can have added it.
 */

import type { PodTemplate } from '@windlass/kube-types';

const hostFields = ['hostIPC', 'hostNetwork', 'hostPID'] as const;

/** Fields of a pod template that give access to the node, such as `hostPID` or `hostPath /`. */
export function nodeAccess({ spec }: PodTemplate): readonly string[] {
  const paths = (spec?.volumes ?? []).flatMap(({ hostPath }) =>
    hostPath ? [`hostPath ${hostPath.path}`] : [],
  );
  return [...hostFields.filter((name) => spec?.[name] === true), ...paths];
}
