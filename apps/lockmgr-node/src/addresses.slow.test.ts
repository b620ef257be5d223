/** Nodes that restart with other addresses, as after a change of the chart's port. */

import { useLocks } from '@windlass/lock-client/testing';
import { eventually, freePorts } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { rollingRestart } from './testing/process-faults.ts';
import { patiently, testCluster } from './testing/test-cluster.ts';

const names = ['lockmgr-0', 'lockmgr-1', 'lockmgr-2'];

/** Ports in the settings, used from each node's next start. Null: the original ports. */
let ports: readonly number[] | null = null;

const { cleanUp, connect, cluster } = testCluster(() =>
  Promise.resolve({
    nodeEnv: (name) => {
      if (ports === null) return {};
      const peers = addresses(ports).map((address, index) => `${names[index]}=${address}`);
      return { GRPC_PORT: String(ports[names.indexOf(name)]), LOCKMGR_PEERS: peers.join(',') };
    },
  }),
);

function addresses(of: readonly number[]): readonly string[] {
  return of.map((port) => `127.0.0.1:${port}`);
}

/** Waits until the node at each address lists all these addresses as members. */
async function expectMembersAt(expected: readonly string[]): Promise<void> {
  await eventually(async () => {
    for (const address of expected) {
      const { members } = await connect(address).operators.status({}, { deadlineMs: 5_000 });
      expect(members.map((member) => member.address)).toEqual(
        expect.arrayContaining([...expected]),
      );
    }
  }, patiently);
}

it('fails no operation while the nodes change their ports one by one', async () => {
  const next = await freePorts(3);
  const users = useLocks({ addresses: [...cluster().addresses, ...addresses(next)] });
  cleanUp(users.stop);
  await users.waitForProgress();
  ports = next;
  await rollingRestart(cluster(), users.waitForProgress);
  await expect(users.stop()).resolves.toBeUndefined();
  await expectMembersAt(addresses(next));
});

it('works again after all nodes restart on other ports, one of them late', async () => {
  const { nodes } = cluster();
  await Promise.all(nodes.map((node) => node.stop()));
  ports = await freePorts(3);
  const [late, ...others] = nodes;
  await Promise.all(others.map((node) => node.start()));
  await expectMembersAt(addresses(ports).slice(1));
  // The late node's log doesn't have the leader's new address.
  await late?.start();
  await expect(expectMembersAt(addresses(ports))).resolves.toBeUndefined();
});
