import { expect, it } from 'vitest';
import { makeCommand } from './print.ts';

it('names the stack in commands, unless it is the default one', () => {
  expect(makeCommand('default', 'run')).toBe('`make run`');
  expect(makeCommand('b', 'logs APP=worker')).toBe('`make logs APP=worker STACK=b`');
});
