import { describe, expect, it } from 'vitest';
import { choosePorts, type PortRequest } from './choose.ts';

const request = (name: string, preferred: number, explicit = false): PortRequest => ({
  name,
  preferred,
  explicit,
  variable: `${name.toUpperCase()}_PORT`,
});

const choose = (requests: PortRequest[], busy: number[] = [], remembered = {}, any = [40_000]) => {
  const given = [...any];
  return choosePorts(requests, remembered, {
    isFree: async (port) => !busy.includes(port),
    claim: async () => true,
    pickPort: () => given.shift() ?? 0,
  });
};

describe('choosePorts', () => {
  it('takes the preferred ports when they are free', async () => {
    const result = await choose([request('api', 8000), request('nats', 4222)]);
    expect(result).toEqual({
      ok: true,
      value: { api: { port: 8000, insteadOf: null }, nats: { port: 4222, insteadOf: null } },
    });
  });

  it('chooses a nearby port if the preferred one is in use, and reports the original', async () => {
    const result = await choose([request('api', 8000)], [8000, 8010]);
    expect(result).toEqual({ ok: true, value: { api: { port: 8020, insteadOf: 8000 } } });
  });

  it('lets the system choose if all nearby ports are in use', async () => {
    const busy = Array.from({ length: 11 }, (_, step) => 8000 + step * 10);
    const result = await choose([request('api', 8000)], busy, {}, [8000, 40_001]);
    expect(result).toEqual({ ok: true, value: { api: { port: 40_001, insteadOf: 8000 } } });
  });

  it('reuses the port of the last start without a message', async () => {
    const result = await choose([request('api', 8000)], [], { api: 8020 });
    expect(result).toEqual({ ok: true, value: { api: { port: 8020, insteadOf: null } } });
  });

  it("doesn't reuse the port of the last start if it is in use", async () => {
    const result = await choose([request('api', 8000)], [8020], { api: 8020 });
    expect(result).toEqual({ ok: true, value: { api: { port: 8000, insteadOf: null } } });
  });

  it('ignores 0 as the port of the last start', async () => {
    const result = await choose([request('nats', 4222)], [], { nats: 0 });
    expect(result).toEqual({ ok: true, value: { nats: { port: 4222, insteadOf: null } } });
  });

  it('reports all configured ports that are in use or repeated', async () => {
    const requests = [
      request('api', 9000, true),
      request('worker', 9001, true),
      request('nats', 9001, true),
    ];
    const result = await choose(requests, [9000]);
    expect(result).toEqual({
      ok: false,
      error: [
        { name: 'api', port: 9000, variable: 'API_PORT', reason: 'taken' },
        { name: 'nats', port: 9001, variable: 'NATS_PORT', reason: 'repeated' },
      ],
    });
  });

  it('prefers a configured port to the port of the last start', async () => {
    const result = await choose([request('api', 9000, true)], [], { api: 8020 });
    expect(result).toEqual({ ok: true, value: { api: { port: 9000, insteadOf: null } } });
  });

  it('uses a port of another stack only if the user sets it', async () => {
    const avoided = new Set([8000, 8010]);
    const free = () => Promise.resolve(true);
    const choice = (explicit: boolean) =>
      choosePorts(
        [request('api', 8000, explicit)],
        { api: 8010 },
        { isFree: free, claim: async (port) => !avoided.has(port), pickPort: () => 0 },
      );
    expect(await choice(false)).toMatchObject({ value: { api: { port: 8020 } } });
    expect(await choice(true)).toMatchObject({ value: { api: { port: 8000 } } });
  });

  it('never gives two listeners the same port', async () => {
    const result = await choose([
      request('api', 8081),
      request('worker', 8081),
      request('x', 8000, true),
    ]);
    expect(result.ok && Object.values(result.value).map((each) => each.port)).toEqual([
      8000, 8081, 8091,
    ]);
  });

  it('does not give a configured port to another listener that comes first', async () => {
    const result = await choose([request('api', 8081), request('worker', 8081, true)]);
    expect(result.ok && result.value['api']).toEqual({ port: 8091, insteadOf: 8081 });
  });
});
