/** The objects that must exist before a pod can start: the ConfigMap of `files`, and the account. */

import type { ConfigMap } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { jobLabelNames } from '../jobs/index.ts';
import { findFilesName, hasFiles, toFilesData, toFilesName } from '../spec/files.ts';
import { type DeploymentIdentity, ownAnnotations, ownLabels } from '../spec/index.ts';
import type { DependentRow } from './objects.ts';

export const filesLabel = 'windlass.dev/files';

export const filesRow: DependentRow<ConfigMap> = {
  kind: 'ConfigMap',
  field: 'files',
  role: 'input',
  select: ({ files }, identity) => ({
    names: files?.length ? [toFilesName(files, identity)] : [],
    labels: toFilesLabels(identity),
  }),
  render: ({ files }, identity, { spec }) => {
    // After `kubectl rollout undo`, the pods can have the files of another revision.
    if (!hasFiles(spec?.template, files, identity)) return [];
    const request = { [jobLabelNames.request]: identity.requestId };
    const metadata = {
      name: findFilesName(spec?.template) ?? '',
      namespace: identity.namespace,
      labels: { ...ownLabels(identity), ...toFilesLabels(identity), ...request },
      annotations: ownAnnotations(identity),
    };
    const data = toFilesData(files);
    return [{ apiVersion: 'v1', kind: 'ConfigMap', metadata, immutable: true, data }];
  },
};

/** Unlike the request ID, the name survives a takeover. */
function toFilesLabels({ identifier }: DeploymentIdentity) {
  return { [filesLabel]: shortName(identifier) };
}

/** It gets no labels or annotations, because it doesn't belong to the deployment. */
export const serviceAccountRow: DependentRow = {
  kind: 'ServiceAccount',
  field: 'createServiceAccount',
  role: 'shared',
  select: ({ serviceAccountName: name }) => ({ names: name ? [name] : [] }),
  render: ({ createServiceAccount, serviceAccountName: name }, { namespace }) =>
    createServiceAccount && name
      ? [{ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name, namespace } }]
      : [],
};
