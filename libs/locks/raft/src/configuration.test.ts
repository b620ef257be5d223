import { describe, expect, it } from 'vitest';
import { ConfigurationHistory, changeConfiguration, leaveJoint } from './configuration.ts';
import { type ConfigurationChange, ProposalRejection } from './index.ts';
import { buildConfiguration } from './node.test-support.ts';

const three = buildConfiguration([1, 2, 3], [4]);
const five = { id: 5, name: 'five', address: 'five:1' };

describe('changeConfiguration', () => {
  it('changes one voter directly, and several through a joint configuration', () => {
    expect(changed([{ kind: 'promote', id: 4 }])).toMatchObject({
      voters: [1, 2, 3, 4],
      outgoing: [],
      learners: [],
    });
    const joint = changed([
      { kind: 'promote', id: 4 },
      { kind: 'remove', id: 1 },
      { kind: 'add-learner', member: five },
    ]);
    expect(joint).toMatchObject({ voters: [2, 3, 4], outgoing: [1, 2, 3], learners: [5] });
    expect(joint.members.map(({ id }) => id)).toEqual([1, 2, 3, 4, 5]);
    const left = leaveJoint(joint);
    expect(left).toMatchObject({ voters: [2, 3, 4], outgoing: [], learners: [5] });
    expect(left.members.map(({ id }) => id)).toEqual([2, 3, 4, 5]);
  });

  it('updates the address and name of a member', () => {
    const member = { id: 2, name: 'moved', address: 'elsewhere:1' };
    expect(changed([{ kind: 'update', member }]).members[1]).toEqual(member);
    expect(three.members[1]?.name).toBe('node-2');
  });

  it.each<[string, readonly ConfigurationChange[]]>([
    ['no change', []],
    ['a member that is there', [{ kind: 'add-learner', member: { ...five, id: 2 } }]],
    ['promoting a voter', [{ kind: 'promote', id: 1 }]],
    ['promoting a stranger', [{ kind: 'promote', id: 9 }]],
    ['removing a stranger', [{ kind: 'remove', id: 9 }]],
    ['updating a stranger', [{ kind: 'update', member: { ...five, id: 9 } }]],
    ['removing all voters', [1, 2, 3].map((id) => ({ kind: 'remove', id }))],
    [
      'making a voter a learner',
      [
        { kind: 'remove', id: 1 },
        { kind: 'add-learner', member: { ...five, id: 1 } },
      ],
    ],
  ])('rejects %s', (_name, changes) => {
    const error = ProposalRejection.InvalidConfiguration;
    expect(changeConfiguration(three, changes)).toEqual({ ok: false, error });
  });
});

describe('ConfigurationHistory', () => {
  it('uses the newest configuration in the log, and the previous one after a truncation', () => {
    const history = new ConfigurationHistory(0, buildConfiguration([1]));
    history.adopt(5, buildConfiguration([1, 2]));
    history.adopt(9, buildConfiguration([1, 2, 3]));
    expect([0, 4, 5, 8, 9].map((index) => history.at(index).voters.length)).toEqual([
      1, 1, 2, 2, 3,
    ]);
    history.truncateFrom(9);
    expect(history.current.voters).toEqual([1, 2]);
    history.compact(7);
    expect(history.at(7).voters).toEqual([1, 2]);
    history.truncateFrom(1);
    expect(history.currentIndex).toBe(5);
    history.restore(20, three);
    expect(history.current).toEqual(three);
  });
});

function changed(changes: readonly ConfigurationChange[]) {
  const result = changeConfiguration(three, changes);
  if (!result.ok) throw new Error(result.error);
  return result.value;
}
