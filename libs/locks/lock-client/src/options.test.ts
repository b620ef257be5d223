import { describe, expect, it } from 'vitest';
import { ScriptedWorld } from './testing/scripted.ts';

describe('a client', () => {
  it.each(['', ' ', 'a', 'a:', ':1', 'a:1,b:1', 'http://a:1'])(
    'rejects the address %j',
    (address) => {
      const world = new ScriptedWorld();
      expect(() => world.client({ addresses: ['a:1', address] })).toThrow('addresses: ');
    },
  );

  it('rejects durations that are not integers', () => {
    for (const ttlMs of [Number.NaN, 2_500.5, Number.POSITIVE_INFINITY]) {
      expect(() => new ScriptedWorld().client({ ttlMs })).toThrow('ttlMs: must be a whole number');
    }
  });

  it('rejects options that TypeScript would have rejected', async () => {
    const client = (options: object) => () => new ScriptedWorld().client(options);
    expect(client({ scope: 'GLOBAL' })).toThrow('scope: must be regional or global, got GLOBAL');
    expect(client({ addresses: 'a:1' })).toThrow('addresses: must be a list');
    const reader: object = { mode: 'reader' };
    await expect(client({})().acquire('a', reader)).rejects.toThrow('mode: must be exclusive or');
  });

  it('accepts all forms of addresses', () => {
    const world = new ScriptedWorld();
    const addresses = ['a.b-c:1', '10.0.0.1:9090', '[::1]:9090', 'dns:///a:1'];
    expect(() => world.client({ addresses })).not.toThrow();
  });
});
