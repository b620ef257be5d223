import { hash } from 'node:crypto';
import { userLabelValue } from '@windlass/kube-model';

export function toUserLabel(userId: string): string {
  return userLabelValue(userId, (text) => hash('sha256', text, 'hex'));
}
