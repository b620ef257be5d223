import { expect, it } from 'vitest';
import { createServerWithoutDeps } from './generate-openapi.ts';

it('has a Content-Security-Policy in every response for browsers', async () => {
  const server = await createServerWithoutDeps();
  for (const [url, status] of [
    ['/', 302],
    ['/swagger', 302],
    ['/swagger/', 302],
    ['/swagger/index.html', 200],
    ['/swagger/static/index.html', 302],
    ['/swagger/static/oauth2-redirect.html', 200],
    ['/runbooks/', 200],
    ['/none', 404],
    ['/%', 400],
  ] as const) {
    const { statusCode, headers } = await server.inject({ url, headers: { host: 'localhost' } });
    expect({ url, status: statusCode }).toEqual({ url, status });
    expect({ url, ...headers }).toMatchObject({
      url,
      'content-security-policy': expect.stringMatching(
        // Swagger UI needs its own scripts.
        url.startsWith('/swagger')
          ? /^default-src 'self'.*frame-ancestors 'none'/
          : /^default-src 'none'.*frame-ancestors 'none'/,
      ),
      'x-content-type-options': 'nosniff',
      'referrer-policy': 'same-origin',
    });
  }
  await server.close();
}, 120_000);

it('redirects browsers to the console, and shows the addresses to curl', async () => {
  const server = await createServerWithoutDeps();
  const start = await server.inject({ url: '/', headers: { host: 'localhost:8000' } });
  expect(start.statusCode).toBe(302);
  expect(start.headers.location).toBe('./console/');
  expect(start.body).toContain(' console/\n');
  expect(start.body).toContain(' swagger/index.html\n');
  const page = await server.inject({ url: '/swagger/index.html' });
  expect([page.statusCode, page.body]).toEqual([200, expect.stringContaining('swagger-ui')]);
  await server.close();
}, 120_000);
