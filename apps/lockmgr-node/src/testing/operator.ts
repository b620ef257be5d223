/** Operator calls for the global group, to any node of any region. */
import { nodeClients } from '@windlass/lock-client/testing';
import { groupKey, regionsGroup } from '../peers/routes.ts';

const deadlineMs = 20_000;

export function connectOperator(address: string, token: string) {
  const { close, operators } = nodeClients(address);
  const options = {
    deadlineMs,
    metadata: { [groupKey]: regionsGroup, authorization: `Bearer ${token}` },
  };
  return {
    status: () => operators.status({}, options),
    add: (name: string) => operators.addMember({ name }, options),
    remove: (name: string) => operators.removeMember({ name }, options),
    close,
  };
}
