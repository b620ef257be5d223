import { describe, expect, it } from 'vitest';
import { parseRequest } from './request.ts';

const failure = (start: string) => ({ ok: false, error: [expect.stringMatching(`^${start}`)] });

describe('VERSION', () => {
  it.each(['0.1.0', '0.2.0-rc.1', '10.20.30-fix-2'])('can be %s', (version) => {
    expect(parseRequest({ VERSION: version, REGISTRY: '', PLATFORMS: '' })).toEqual({
      ok: true,
      value: { version, registry: null, platforms: [] },
    });
  });

  const tooLong = `0.1.0-${'a'.repeat(27)}`;
  it.each([undefined, 'v0.1.0', '0.1', '0.01.0', '0.1.0+5', '0.1.0-rc.01', '0.1.0-rc-', tooLong])(
    "can't be %s",
    (VERSION) => expect(parseRequest({ VERSION })).toEqual(failure('VERSION must')),
  );
});

describe('REGISTRY', () => {
  it.each([
    ['registry.example.com', false],
    ['registry:5000/team/a', false],
    ['localhost.example.com', false],
    ['127.0.0.1.example.com', false],
    ['localhost', true],
    ['127.0.0.1:5000', true],
  ])('can be %s (local: %s)', (address, isLocal) => {
    expect(parseRequest({ VERSION: '0.1.0', REGISTRY: address })).toMatchObject({
      value: { registry: { address, isLocal } },
    });
  });

  it.each(['https://example.com', 'example.com/', 'example.com/Team', 'acme', 'acme/team.a'])(
    "can't be %s",
    (REGISTRY) => {
      expect(parseRequest({ VERSION: '0.1.0', REGISTRY })).toEqual(failure('REGISTRY must'));
    },
  );
});

describe('PLATFORMS', () => {
  const env = { VERSION: '0.1.0', REGISTRY: 'localhost' };

  it('is a list', () => {
    expect(parseRequest({ ...env, PLATFORMS: 'linux/amd64,linux/arm64/v8' })).toMatchObject({
      value: { platforms: ['linux/amd64', 'linux/arm64/v8'] },
    });
  });

  it.each(['arm64', 'linux/amd64,', 'linux/amd64 linux/arm64', 'windows/amd64'])(
    "can't be %s",
    (PLATFORMS) => expect(parseRequest({ ...env, PLATFORMS })).toEqual(failure('PLATFORMS must')),
  );

  it('needs REGISTRY', () => {
    const outcome = parseRequest({ VERSION: '0.1.0', PLATFORMS: 'linux/amd64' });
    expect(outcome).toEqual(failure('PLATFORMS needs REGISTRY'));
  });
});
