import { describe, expect, it } from 'vitest';
import { testCaller } from '../../testing/teams.ts';
import { type Command, toWriteContext } from './command.ts';

const command: Command = {
  caller: testCaller('alice'),
  idempotencyKey: null,
  precondition: { kind: 'none' },
  isDryRun: false,
  wait: null,
};
const payloadHash = (action: string, body: object) =>
  toWriteContext(command, action, body).payloadHash;

describe('the payload hash', () => {
  it('does not depend on the order of object keys', () => {
    const left = { identifier: 'web', image: 'nginx:1.27', labels: { a: '1', b: '2' } };
    const right = { labels: { b: '2', a: '1' }, image: 'nginx:1.27', identifier: 'web' };
    expect(payloadHash('CREATE', left)).toBe(payloadHash('CREATE', right));
  });

  it('depends on the order of lists, on values and on the action', () => {
    const hash = payloadHash('CREATE', { args: ['a', 'b'] });
    expect(payloadHash('CREATE', { args: ['b', 'a'] })).not.toBe(hash);
    expect(payloadHash('CREATE', { args: ['a', 'b', 'c'] })).not.toBe(hash);
    expect(payloadHash('SCALE web', { args: ['a', 'b'] })).not.toBe(hash);
    expect(hash).toMatch(/^[0-9a-f]{64}$/);
  });
});
