import { describe, expect, it } from 'vitest';
import { nextBootstrapStep, type ProbedNode } from './decide.ts';

type Probed = NonNullable<ProbedNode['response']>;

function node(name: string, response: Partial<Probed> | null): ProbedNode {
  const empty = {
    clusterId: 0,
    memberId: 7,
    leaderAddress: '',
    listsUs: false,
    tokenFloor: 0,
    nowMs: 0,
  };
  return {
    name,
    address: `${name}:9090`,
    response: response === null ? null : { ...empty, ...response },
  };
}

describe('an empty node', () => {
  it("waits while a configured node doesn't respond", () => {
    const step = nextBootstrapStep('a', [node('b', {}), node('d', null), node('c', null)]);
    expect(step).toEqual({ kind: 'wait', missing: ['c', 'd'] });
  });

  it('creates a cluster if all nodes are empty and its name is the first', () => {
    const others = [node('b', { memberId: 2 }), node('c', { memberId: 3 })];
    expect(nextBootstrapStep('a', others)).toEqual({
      kind: 'form',
      others: [
        { id: 2, name: 'b', address: 'b:9090' },
        { id: 3, name: 'c', address: 'c:9090' },
      ],
    });
    expect(nextBootstrapStep('d', others)).toEqual({ kind: 'wait', missing: [] });
  });

  it('creates a cluster of one if no other node is configured', () => {
    expect(nextBootstrapStep('a', [])).toEqual({ kind: 'form', others: [] });
  });

  it('never creates a cluster if another node already belongs to one', () => {
    const others = [node('b', {}), node('c', { clusterId: 5 })];
    expect(nextBootstrapStep('a', others)).toMatchObject({ kind: 'join', clusterId: 5 });
    expect(nextBootstrapStep('a', [node('b', null), node('c', { clusterId: 5 })]).kind).toBe(
      'join',
    );
  });

  it('joins through the leader, if another node knows it', () => {
    const others = [
      node('b', { clusterId: 5 }),
      node('c', { clusterId: 5, leaderAddress: 'd:9090' }),
    ];
    expect(nextBootstrapStep('a', others)).toEqual({
      kind: 'join',
      clusterId: 5,
      address: 'd:9090',
    });
  });

  it('starts as a member if the cluster was created with its ID', () => {
    const others = [node('b', {}), node('c', { clusterId: 5, listsUs: true })];
    expect(nextBootstrapStep('a', others)).toEqual({ kind: 'start-empty', clusterId: 5 });
  });
});
