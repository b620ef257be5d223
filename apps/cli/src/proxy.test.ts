import { expect, it } from 'vitest';
import { findProxy } from './proxy.ts';

const HTTPS_PROXY = 'proxy:3128';
const api = 'https://api.example.com';

it.each([
  [api, { HTTP_PROXY: 'proxy:1' }, null],
  [api, { HTTPS_PROXY, https_proxy: '' }, 'http://proxy:3128/'],
  [api, { ALL_PROXY: 'socks5://proxy:1080' }, 'socks5://proxy:1080'],
  ['https://localhost:8000', { HTTPS_PROXY }, null],
  ['https://[::1]:8000', { HTTPS_PROXY }, null],
  ['https://127.0.0.1:8000', { HTTPS_PROXY: 'localhost:3128' }, 'http://localhost:3128/'],
])('the proxy of %s with %j is %s', (url, env, proxy) => {
  expect(findProxy(new URL(url), env)?.href ?? null).toBe(proxy);
});

it.each([
  [api, ['*', 'a, EXAMPLE.com', '.example.com', '*.example.com', 'api.example.com:443'], true],
  [api, [',', 'ample.com', 'example.com:8443', '10.0.0.0/8', '10.0.0.0/99'], false],
  ['https://10.1.2.3', ['10.0.0.0/8', '10.1.2.3'], true],
  ['https://[fd00::1]:8', ['fd00::/8', 'fd00::1', '[fd00::1]:8'], true],
])('%s bypasses the proxy with each NO_PROXY in %j: %s', (url, lists, isDirect) => {
  for (const NO_PROXY of lists) {
    const proxy = findProxy(new URL(url), { HTTPS_PROXY, NO_PROXY });
    expect([NO_PROXY, proxy === null]).toEqual([NO_PROXY, isDirect]);
  }
});

it('names an invalid variable, but not its password', () => {
  expect(() => findProxy(new URL(api), { HTTPS_PROXY: 'ftp://ada:secret@proxy' })).toThrow(
    /^HTTPS_PROXY must be a URL such as http:\/\/proxy.example.com:3128.$/,
  );
});
