/** The reasons for a database's health that Windlass sets. Any other reason is the operator's phase. */
import { NodeReason, namespaceDeletedReason } from '@windlass/kube-model';
import { diskFullReason, walVolumeFullReason } from './full-disk.ts';
import {
  noPrimaryReason,
  noQuorumReason,
  noStandbyReason,
  unschedulableReason,
} from './instances.ts';

/** Public, so never rename one. The descriptions are part of the OpenAPI document. */
export const healthReasons = {
  Creating: "Its resource doesn't exist yet.",
  Provisioning: 'The operator has not reported on the current resource yet.',
  Hibernated: 'CloudNativePG has halted it.',
  NoOperator: 'Windlass has found no operator for its engine.',
  NotCreated: 'Its creation did not succeed.',
  NotFound: 'Its resource was deleted outside of Windlass.',
  Deleted: 'Windlass has deleted its resource.',
  [namespaceDeletedReason]: 'Its namespace was deleted.',
  NotRead: 'Windlass has not read the cluster for too long.',
  [diskFullReason]: 'PostgreSQL has stopped, because its disk is full.',
  [walVolumeFullReason]: 'PostgreSQL has stopped, because its separate WAL volume is full.',
  Recovering: 'Its pods are ready again after a full disk.',
  [noPrimaryReason]: 'No primary is ready.',
  [unschedulableReason]: 'A pod cannot be scheduled.',
  [noStandbyReason]: 'Writes are waiting for a synchronous standby.',
  [noQuorumReason]: 'Too few standbys are ready for a safe failover.',
  [NodeReason.NotResponding]: 'A pod is on a lost node.',
  [NodeReason.StuckTerminating]: "A pod doesn't finish terminating.",
  [NodeReason.VolumeUnreachable]: 'No node can run a pod with its volume.',
} as const;

export type HealthReason = keyof typeof healthReasons;
