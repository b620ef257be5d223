import { documentedArguments } from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import { parseOptions } from './options.ts';
import { encodePayload, parsePayload } from './payload.ts';
import { RateGate } from './produce.ts';

describe('a payload', () => {
  const payload = { runId: 'r', key: 'r-"7"', number: 12, madeMs: 1_700_000_000_000 };

  it.each([1, 200, 5_000])('survives a round trip, and has at least %i bytes', (bytes) => {
    const data = encodePayload(payload, bytes);
    expect(data.length).toBeGreaterThanOrEqual(bytes);
    expect(parsePayload(data)).toEqual(payload);
  });

  it.each(['', 'text', '7', 'null', '{}', '{"run":"r","key":"k","n":"1","ms":1}'])(
    'is not %j',
    (text) => {
      expect(parsePayload(Buffer.from(text))).toBeNull();
    },
  );
});

describe('the rate gate', () => {
  it('admits records at the rate, without a burst after a stall', () => {
    const gate = new RateGate(1_000, 0);
    expect(gate.take(500, 0)).toBe(0);
    expect(gate.take(500, 100)).toBe(100);
    expect(gate.take(30, 200)).toBe(30);
    expect(gate.take(500, 200)).toBe(70);
    expect(gate.take(9_999, 60_000)).toBe(1_000);
  });

  it('supports rates below one per second', () => {
    const gate = new RateGate(0.5, 0);
    expect([500, 1_000, 1_500, 2_000].map((atMs) => gate.take(1, atMs))).toEqual([0, 0, 0, 1]);
  });

  it('waits for whole units, so that aggregated records are full', () => {
    const gate = new RateGate(100, 0);
    expect([490, 500, 1_250].map((atMs) => gate.take(150, atMs, 50))).toEqual([0, 50, 50]);
    expect(gate.take(20, 1_500, 50)).toBe(20);
  });

  it('has no limit without a rate', () => {
    expect(new RateGate(null, 0).take(500, 0)).toBe(500);
  });
});

describe('the command line', () => {
  it('has defaults, accepts both flag syntaxes, and orders changes', () => {
    const options = parseOptions(['--stream', 's', '--reshard=60', '--reshard', '30', '--rate=0']);
    expect(options).toMatchObject({ stream: 's', rate: null, aggregate: 1, reshards: [60, 30] });
    expect(parseOptions(['--help'])).toBe('help');
  });

  it.each(['tools/streams/README.md', 'docs/streams/README.md'])(
    'accepts the examples of %s',
    (document) => {
      const examples = documentedArguments(document, 'tools/streams/producer/main.ts');
      expect(examples[0]).toContain('--stream=test-stream');
      for (const argv of examples) expect(() => parseOptions(argv)).not.toThrow();
    },
  );

  it.each([
    [[], '--stream is missing'],
    [['--stream=s', '--rate=-1'], '--rate=-1 is not a whole number from 0'],
    [['--stream=s', '--rate='], '--rate= is not'],
    [['--stream=s', '--reshard=0'], '--reshard=0 is not'],
    [['--stream=s', '--aggregate=1000', '--bytes=5000'], "don't fit"],
    [['--stream=s', '--what'], '--what'],
  ])('rejects %j', (argv, message) => {
    expect(() => parseOptions(argv)).toThrow(message);
  });
});
