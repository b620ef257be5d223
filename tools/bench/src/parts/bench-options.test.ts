import { expect, it } from 'vitest';
import { readBenchOptions } from './bench-options.ts';

const read = (...argv: string[]) =>
  readBenchOptions(argv, ['drain', 'kill'], { shards: { default: '30,160', min: 3, max: 200 } });

it('runs all parts by default', () => {
  expect(read()).toEqual({ parts: ['drain', 'kill'], numbers: { shards: [30, 160] } });
});

it('keeps the order of the parts, and parses numbers', () => {
  expect(read('--parts=kill,drain').parts).toEqual(['drain', 'kill']);
  expect(read('--parts=kill', '--shards=8')).toEqual({ parts: ['kill'], numbers: { shards: [8] } });
});

it('reports all invalid values', () => {
  expect(() => read('--parts=dance', '--shards=2')).toThrow(/from 3 to 200\n.*dance is not one of/);
});

it.each(['--help', '--shard=8', '--shards', 'kill'])('lists the options for %s', (argument) => {
  expect(() => read(argument)).toThrow('--parts=drain,kill\n  --shards=30,160');
});
