import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { parseSettings } from '@windlass/config';
import { describe, expect, it } from 'vitest';
import { stackSettings } from '../settings.ts';
import { createTourApi, tourAccess } from './api.ts';

function accessWith(env: Record<string, string>) {
  const settings = parseSettings(stackSettings, env);
  if (!settings.ok) throw new Error(JSON.stringify(settings.error));
  return tourAccess(settings.value);
}

/** The credentials that a request of the tour sends. */
async function sentWith(env: Record<string, string>) {
  const access = accessWith(env);
  if (access.kind === 'missing') return access;
  const server = createServer((request, response) => {
    const { authorization, 'x-user-id': userId } = request.headers;
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ authorization, userId }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a TCP server's address
  const { port } = server.address() as AddressInfo;
  const api = createTourApi(`http://127.0.0.1:${port}`, access.credentials);
  const { data } = await api.GET('/api/v1/deployments');
  server.closeAllConnections();
  server.close();
  return data;
}

describe('the tour', () => {
  it('uses its own user ID in header mode', async () => {
    expect(await sentWith({})).toEqual({ userId: 'tour' });
    expect(await sentWith({ AUTH_MODE: 'header', TOUR_TOKEN: 'abc' })).toEqual({ userId: 'tour' });
  });

  it('uses the given token in jwt mode', async () => {
    const sent = await sentWith({ AUTH_MODE: 'jwt', TOUR_TOKEN: 'abc' });
    expect(sent).toEqual({ authorization: 'Bearer abc' });
  });

  it('explains in jwt mode why it is skipped without a token', () => {
    expect(accessWith({ AUTH_MODE: 'jwt' })).toEqual({
      kind: 'missing',
      message: expect.stringMatching(/Skipping the tour: with AUTH_MODE=jwt, .* TOUR_TOKEN/),
    });
  });
});
