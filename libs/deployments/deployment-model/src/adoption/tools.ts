/** Detects tools that would revert our changes or delete the Deployment, by their metadata. */

import { type KubeObject, labelNames } from '@windlass/kube-model';

export const Tool = { Helm: 'helm', ArgoCd: 'argocd', Flux: 'flux' } as const;
export type Tool = (typeof Tool)[keyof typeof Tool];

export const toolTitles: Readonly<Record<Tool, string>> = {
  [Tool.Helm]: 'Helm',
  [Tool.ArgoCd]: 'Argo CD',
  [Tool.Flux]: 'Flux',
};

/** Helm is checked last, because charts that Flux or Argo CD install also have Helm's metadata. */
export function findManagingTool({ metadata }: KubeObject): Tool | null {
  const { labels = {}, annotations = {}, managedFields = [] } = metadata;
  const has = (name: string) => name in labels || name in annotations;
  if (has('kustomize.toolkit.fluxcd.io/name') || has('helm.toolkit.fluxcd.io/name'))
    return Tool.Flux;
  if (has('argocd.argoproj.io/tracking-id') || has('argocd.argoproj.io/instance'))
    return Tool.ArgoCd;
  // Argo CD before version 3 only sets the instance label, which many manifests set too.
  const isWrittenByArgo = managedFields.some(({ manager }) => manager?.startsWith('argocd-'));
  if (has('app.kubernetes.io/instance') && isWrittenByArgo) return Tool.ArgoCd;
  const isHelm = has('meta.helm.sh/release-name') || labels[labelNames.managedBy] === 'Helm';
  return isHelm ? Tool.Helm : null;
}
