/** With `from`, the user states that a tool no longer manages a Deployment. This verifies it. */

import { citeGuide } from '@windlass/base';
import { findManagingTool, Tool, toolTitles } from '@windlass/deployment-model';
import { type KubeClient, KubeError, secrets } from '@windlass/kube';
import { type Deployment, isManaged, labelNames } from '@windlass/kube-model';
import { clusterDeadlineMs } from '../common/cluster/connection.ts';

/** Anyone can set the annotation, and its value goes into a label selector and a header. */
const releaseName = /^[a-z0-9](?:[a-z0-9.-]{0,51}[a-z0-9])?$/;

/** Null if nothing suggests that another tool still manages the Deployment. */
export async function findAdoptionWarning(
  kube: KubeClient,
  live: Deployment,
): Promise<string | null> {
  const tool = findManagingTool(live);
  const { labels = {}, annotations = {} } = live.metadata;
  const manager = isManaged(live.metadata) ? undefined : labels[labelNames.managedBy];
  const title = tool === null ? manager : toolTitles[tool];
  if (!title) return null;
  const release = tool === Tool.Helm ? await findRelease(kube, live) : 'unknown';
  if (release === 'gone') return null;
  if (release === 'unknown') {
    return `Windlass can't check whether ${title} still manages this Deployment. If it does, it can fail, undo your changes, or delete the Deployment. See ${citeGuide('adoptDeployment')}.`;
  }
  const exists = `The Helm release ${release.name} still exists`;
  return annotations['helm.sh/resource-policy'] === 'keep'
    ? `${exists}. If its chart still has this Deployment, the next helm upgrade fails or undoes your changes.`
    : `${exists}. The next helm upgrade fails or undoes your changes, and helm uninstall deletes the Deployment. To remove the release, see ${citeGuide('adoptDeployment')}.`;
}

async function findRelease(kube: KubeClient, { metadata }: Deployment) {
  const { namespace = '', annotations = {} } = metadata;
  const name = annotations['meta.helm.sh/release-name'] ?? '';
  // The caller must not learn about releases in other namespaces.
  const isHere = (annotations['meta.helm.sh/release-namespace'] ?? namespace) === namespace;
  if (!isHere || !releaseName.test(name)) return 'unknown';
  const labelSelector = `owner=helm,name=${name}`;
  try {
    const found = await kube.listMetadata(secrets, {
      namespace,
      labelSelector,
      deadlineMs: clusterDeadlineMs,
    });
    return found.length === 0 ? 'gone' : { name };
  } catch (error) {
    // The API's own chart doesn't allow it to list Secrets.
    if (error instanceof KubeError) return 'unknown';
    throw error;
  }
}
