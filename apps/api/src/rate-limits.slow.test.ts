/** The rate limits of the whole API, and of the routes that read the cluster. */
import { describe, expect, it } from 'vitest';
import { startTestApi } from './testing/test-api.ts';

const requests = '/api/v1/deployments/requests';

describe('rate limits', () => {
  it('apply per user, and are shown in headers', async () => {
    const api = await startTestApi({ env: { RATE_LIMIT_MAX: '3' } });
    const responses = [];
    for (let call = 0; call < 4; call += 1)
      responses.push(await api.call('alice', 'GET', requests));
    const bob = await api.call('bob', 'GET', requests);
    const ping = await api.call(null, 'GET', '/api/v1/ping');
    await api.stop();
    expect(responses.map(({ status }) => status)).toEqual([200, 200, 200, 429]);
    expect(responses[0]?.headers.get('ratelimit-limit')).toBe('3');
    expect(responses[0]?.headers.get('ratelimit-remaining')).toBe('2');
    expect(Number(responses[3]?.headers.get('retry-after'))).toBeGreaterThan(0);
    expect(responses[3]?.body.code).toBe('rate-limited');
    expect([bob.status, ping.status]).toEqual([200, 200]);
  });

  it('are lower for endpoints that read the cluster, which all users share', async () => {
    const api = await startTestApi({ env: { RATE_LIMIT_MAX: '6000' } });
    const read = () => api.call('alice', 'GET', '/api/v1/deployments/web/pods');
    const responses = await Promise.all(Array.from({ length: 200 }, read));
    await api.stop();
    expect(responses.map(({ status }) => status)).toContain(429);
  });
});
