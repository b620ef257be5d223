/** Decides what counts as a leftover, what a cleanup deletes, and when a preview expires. Pure. */
import { issuedSecretSuffix, jobLabelNames, volumeClaimLabel } from '@windlass/deployment-model';
import { isManaged, labelNames, type ObjectMeta, secretLabel } from '@windlass/kube-model';

/** Enough to see what is in a namespace, and short enough for a list of 100 namespaces. */
const namedLeftoversMax = 20;

/** Windlass has created it, or an operator has done so for a database or an Ingress. */
function isOurs(metadata: ObjectMeta): boolean {
  const { name = '', labels = {}, annotations = {} } = metadata;
  const isLabelled =
    isManaged(metadata) ||
    jobLabelNames.request in labels ||
    labels[secretLabel] === 'true' ||
    labels[volumeClaimLabel] === 'true';
  const isOfDatabase =
    'cnpg.io/cluster' in labels || (labels[labelNames.name] ?? '').endsWith('.kubedb.com');
  const isIssued =
    name.endsWith(issuedSecretSuffix) && 'cert-manager.io/certificate-name' in annotations;
  return isLabelled || isOfDatabase || isIssued;
}

/** An admin's Secrets and ConfigMaps serve all previews. Everything else prevents a lending. */
export function isLeftover(kind: string, metadata: ObjectMeta): boolean {
  const mayBeShared = kind === 'Secret' || kind === 'ConfigMap';
  return !mayBeShared || isOurs(metadata);
}

/**
 * Whether a cleanup may delete this leftover.
 *
 * @param olderUids the objects that existed before the lending, and may have been labelled since
 */
export function belongsToPreview(metadata: ObjectMeta, olderUids: readonly string[]): boolean {
  return isOurs(metadata) && !olderUids.includes(metadata.uid ?? '');
}

export function truncateLeftovers(names: readonly string[]): readonly string[] {
  if (names.length <= namedLeftoversMax) return names;
  return [...names.slice(0, namedLeftoversMax), `${names.length - namedLeftoversMax} more`];
}

/**
 * The row has the expiry, unless the marker has a later one that the row doesn't know. Then the
 * preview was renewed after the backup from which the row comes.
 */
export function chooseExpiry(
  row: { readonly expiresAt: Date; readonly markedExpiry: Date | null },
  inMarker: Date,
): Date {
  const isKnown = inMarker.getTime() === row.markedExpiry?.getTime();
  return !isKnown && inMarker > row.expiresAt ? inMarker : row.expiresAt;
}
