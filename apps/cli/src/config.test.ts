import { describe, expect, it } from 'vitest';
import { chooseTarget, parseContexts, type Sources } from './config.ts';

describe('the target', () => {
  const us = { name: 'us', url: 'https://us.example.com', tokenCommand: 'login' };
  const eu = { name: 'eu', url: 'https://eu.example.com', user: 'ada' };
  const local = 'http://127.0.0.1:8001';
  const sources: Sources = { env: {}, file: 'f', contexts: [us, eu], localUrl: () => local };
  const other = 'https://us.example.com:8443';

  it.each([
    [{}, undefined, us.url, us],
    [{}, 'eu', eu.url, eu],
    [{}, 'local', local, { user: 'admin' }],
    [{ WINDLASS_USER: 'ada' }, 'local', local, { user: 'ada' }],
    [{ WINDLASS_URL: us.url }, undefined, us.url, us],
    [{ WINDLASS_URL: other }, undefined, other, {}],
    [{ WINDLASS_URL: `${eu.url}/staging` }, undefined, `${eu.url}/staging`, {}],
    [{ WINDLASS_URL: other, WINDLASS_TOKEN: 't' }, undefined, other, { token: 't' }],
    [{ WINDLASS_URL: other, WINDLASS_TOKEN: 't' }, 'eu', eu.url, eu],
    [{ WINDLASS_TOKEN: 't' }, 'eu', eu.url, eu],
    [{ WINDLASS_TOKEN: 't' }, 'local', local, { user: 'admin' }],
  ])('with %j and the context %s', (env, context, url, as) => {
    const target = chooseTarget({ ...sources, env }, context);
    expect([target.url, target.as]).toEqual([url, as]);
  });

  it('is not guessed for WINDLASS_TOKEN', () => {
    const env = { WINDLASS_TOKEN: 't' };
    expect(() => chooseTarget({ ...sources, env }, undefined)).toThrow('only sent to WINDLASS_URL');
  });

  it('reads numbers and merge keys in the config file', () => {
    const text = 'contexts: [&a {name: 1.10, url: "http://a", user: 007}, {<<: *a, name: b}]';
    expect(parseContexts('f', () => text)).toMatchObject([{ name: '1.10' }, { user: '007' }]);
  });

  it('names the wrong field of the config file', () => {
    expect(() => parseContexts('f', () => 'contexts: [{name: a, token: b}]')).toThrow(
      'f: contexts[0].token is not one of name, url, user, tokenCommand, namespace',
    );
  });
});
