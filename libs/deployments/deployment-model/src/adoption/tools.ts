/** Tools that would undo our changes, or delete the Deployment, and the marks that they leave on it. */

import { labelNames } from '@windlass/base';
import type { KubeObject } from '@windlass/kube-types';

export const Tool = { Helm: 'helm', ArgoCd: 'argocd', Flux: 'flux' } as const;
export type Tool = (typeof Tool)[keyof typeof Tool];

export const toolTitles: Readonly<Record<Tool, string>> = {
  [Tool.Helm]: 'Helm',
  [Tool.ArgoCd]: 'Argo CD',
  [Tool.Flux]: 'Flux',
};

/** Flux and Argo CD also install charts, which have the marks of Helm. So Helm comes last. */
export function findManagingTool({ metadata }: KubeObject): Tool | null {
  const { labels = {}, annotations = {}, managedFields = [] } = metadata;
  const has = (name: string) => name in labels || name in annotations;
  if (has('kustomize.toolkit.fluxcd.io/name') || has('helm.toolkit.fluxcd.io/name'))
    return Tool.Flux;
  if (has('argocd.argoproj.io/tracking-id') || has('argocd.argoproj.io/instance'))
    return Tool.ArgoCd;
  // Before version 3, Argo CD only set this label, which many manifests have too.
  const isWrittenByArgo = managedFields.some(({ manager }) => manager?.startsWith('argocd-'));
  if (has('app.kubernetes.io/instance') && isWrittenByArgo) return Tool.ArgoCd;
  const isHelm = has('meta.helm.sh/release-name') || labels[labelNames.managedBy] === 'Helm';
  return isHelm ? Tool.Helm : null;
}
