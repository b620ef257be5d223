/** Content of `/actuator/info`: the node, its region and its cluster. */
import type { RaftGroup } from './raft-group.ts';

/** IDs are strings, because many JSON parsers lose precision from 2^53. */
export function getNodeInfo(
  { runner, self }: RaftGroup,
  region: string,
): Readonly<Record<string, unknown>> {
  const node = { name: self.name, id: String(self.id), address: self.address };
  if (runner === null) return { node, region, cluster: null };
  const { configuration, leader, role, term } = runner.replica.raft.status();
  const findName = (id: number) => configuration.members.find((each) => each.id === id)?.name;
  return {
    node: { ...node, role: configuration.learners.includes(self.id) ? 'learner' : role },
    region,
    cluster: {
      id: String(runner.clusterId),
      term,
      leader: findName(leader) ?? null,
      members: configuration.members.map((each) => each.name).toSorted(),
    },
  };
}
