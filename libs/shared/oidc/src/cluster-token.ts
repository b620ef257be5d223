/** The limit for the tokens of Kubernetes' ServiceAccounts, whose lifetime the requester chooses. */
import { isObject } from '@windlass/base';
import type { JWTPayload } from 'jose';

/** Only the signature is checked, so a token outlives its ServiceAccount by up to this time. */
export const clusterTokenHoursMax = 24;

/** The lifetime of a Kubernetes token that exceeds the limit. Null for any other token. */
export function findExcessiveHours({
  'kubernetes.io': cluster,
  iat = 0,
  exp = 0,
}: JWTPayload): number | null {
  const hours = Math.ceil((exp - iat) / 3_600);
  return isObject(cluster) && hours > clusterTokenHoursMax ? hours : null;
}
