import { expect, it } from 'vitest';
import { allowedHostPattern, createHostCheck } from './allowed-hosts.ts';

it.each([
  [
    'localhost',
    ['localhost', 'LOCALHOST:8000', 'localhost.', '127.0.0.1:8000', '127.1', '[::1]:80'],
  ],
  ['Windlass.example.com', ['windlass.EXAMPLE.com', 'windlass.example.com.:443']],
  ['windlass.example.com.:8443', ['windlass.example.com']],
  ['*.example.com', ['a.example.com', 'a.example.com:80']],
  ['2001:db8::1', ['[2001:DB8:0::1]:8000']],
  ['[2001:db8::1]', ['[2001:db8::1]']],
  ['192.0.2.7', ['192.0.2.7:8000']],
  ['*', ['evil.example', '']],
])('%s allows %j', (item, hosts) => {
  expect(item).toMatch(allowedHostPattern);
  expect(hosts.filter((host) => !createHostCheck([item])(host))).toEqual([]);
});

it.each([
  [
    'localhost',
    [
      'evil.example',
      'localhost.evil.example',
      '0.0.0.0',
      '192.0.2.7',
      'x@localhost',
      'localhost/x',
      '',
    ],
  ],
  ['example.com', ['a.example.com', 'example.com.evil.example', 'notexample.com', 'localhost']],
  ['*.example.com', ['example.com', 'a.b.example.com', 'com', '*']],
])("%s doesn't allow %j", (item, hosts) => {
  expect(hosts.filter(createHostCheck([item]))).toEqual([]);
});

it.each([
  'https://example.com',
  'example.com/x',
  'a*.example.com',
  '*example.com',
  'a.*',
  'a b',
  'ä.example',
])('%s is rejected as a setting', (item) => expect(item).not.toMatch(allowedHostPattern));
