/** Watches the cluster during the whole run: the revision of an object must never decrease. */

import { readOwnership } from '@windlass/deployment-model';
import { deployments, type KubeClient, listAndWatch, type ObjectChange } from '@windlass/kube';
import { labelNames, managerName } from '@windlass/kube-model';
import type { Violation } from '../workload.ts';

export type RevisionWatch = {
  /** Deployments that a late write recreated or regressed. Only these may be repaired. */
  readonly regressed: ReadonlySet<string>;
  readonly stop: () => Promise<void>;
};

export function watchRevisions(
  client: KubeClient,
  prefix: string,
  report: (incident: Violation) => void,
): RevisionWatch {
  const stopping = new AbortController();
  const { onEvent, regressed } = createRevisionCheck(prefix, report);
  const watch = listAndWatch({
    client,
    resource: deployments,
    namespace: null,
    labelSelector: `${labelNames.managedBy}=${managerName}`,
    signal: stopping.signal,
    onEvent,
  });
  return {
    regressed,
    stop: () => {
      stopping.abort();
      return watch.stopped;
    },
  };
}

export type RevisionCheck = Pick<RevisionWatch, 'regressed'> & {
  readonly onEvent: (change: ObjectChange) => void;
};

/** Checks each change when it arrives. A deleted and recreated object has another UID. */
export function createRevisionCheck(
  prefix: string,
  report: (incident: Violation) => void,
): RevisionCheck {
  const newestByUid = new Map<string, number>();
  const newestByName = new Map<string, number>();
  const regressed = new Set<string>();
  const onEvent = ({ type, name, uid, object, resourceVersion }: ObjectChange) => {
    if (!name.startsWith(prefix)) return;
    if (type === 'deleted' || object === null) {
      newestByUid.delete(uid);
      return;
    }
    const { revision } = readOwnership(object.metadata);
    const before = newestByUid.get(uid);
    const newestForName = newestByName.get(name) ?? 0;
    if (before === undefined ? revision <= newestForName : revision < before) regressed.add(name);
    newestByUid.set(uid, Math.max(before ?? 0, revision));
    newestByName.set(name, Math.max(newestForName, revision));
    if (before === undefined || revision >= before) return;
    report({
      rule: 'older-over-newer',
      subject: name,
      detail: `the object showed revision ${before}, then ${revision}`,
      fields: { uid, resourceVersion },
    });
  };
  return { onEvent, regressed };
}
