import { describe, expect, it } from 'vitest';
import { conditionRequest, isDoneBy, type RowUpdate, updateRequest } from './row-update.ts';

const address = { tableName: 'app', keyName: 'leaseKey', key: 'shard' };

const update: RowUpdate = {
  set: { leaseCounter: { N: '8' } },
  add: { ownerSwitchesSinceCheckpoint: 1 },
  remove: ['checkpointOwner'],
  when: [
    { attribute: 'leaseCounter', is: 'equal', value: { N: '7' } },
    { attribute: 'leaseKey', is: 'present' },
    { attribute: 'pendingCheckpoint', is: 'absent' },
  ],
};

describe('updateRequest', () => {
  it('contains only the changed attributes, as placeholders', () => {
    expect(updateRequest(address, update)).toEqual({
      TableName: 'app',
      Key: { leaseKey: { S: 'shard' } },
      UpdateExpression:
        'SET #leaseCounter = :leaseCounter ADD #ownerSwitchesSinceCheckpoint :ownerSwitchesSinceCheckpointBy REMOVE #checkpointOwner',
      ConditionExpression:
        '#leaseCounter = :leaseCounterSeen AND attribute_exists(#leaseKey) AND attribute_not_exists(#pendingCheckpoint)',
      ExpressionAttributeNames: {
        '#leaseCounter': 'leaseCounter',
        '#ownerSwitchesSinceCheckpoint': 'ownerSwitchesSinceCheckpoint',
        '#checkpointOwner': 'checkpointOwner',
        '#leaseKey': 'leaseKey',
        '#pendingCheckpoint': 'pendingCheckpoint',
      },
      ExpressionAttributeValues: {
        ':leaseCounter': { N: '8' },
        ':ownerSwitchesSinceCheckpointBy': { N: '1' },
        ':leaseCounterSeen': { N: '7' },
      },
    });
  });

  it('has no condition if the last writer may win', () => {
    expect(conditionRequest([])).toEqual({});
  });
});

describe('isDoneBy', () => {
  const renewal: RowUpdate = {
    set: { leaseCounter: { N: '8' } },
    remove: ['pendingCheckpoint'],
    when: [
      { attribute: 'leaseCounter', is: 'equal', value: { N: '7' } },
      { attribute: 'checkpointOwner', is: 'absent' },
    ],
    proof: [{ attribute: 'leaseOwner', is: 'equal', value: { S: 'me' } }],
  };
  const done = { leaseCounter: { N: '8' }, leaseOwner: { S: 'me' }, other: { S: 'kept' } };

  it('recognizes its own change, whatever else is in the row', () => {
    expect(isDoneBy(renewal, done)).toBe(true);
    expect(isDoneBy(renewal, { ...done, leaseCounter: { N: '8.0' } })).toBe(true);
  });

  it.each([
    ['another worker took it', { leaseOwner: { S: 'other' } }],
    ['it was never applied', { leaseCounter: { N: '7' } }],
    ['a handover began since', { checkpointOwner: { S: 'me' } }],
    ['a removed attribute still exists', { pendingCheckpoint: { S: '1' } }],
  ])('is false when %s', (_why, change) => {
    expect(isDoneBy(renewal, { ...done, ...change })).toBe(false);
  });
});
