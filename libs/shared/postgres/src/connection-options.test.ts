import { Client } from 'pg';
import { describe, expect, it } from 'vitest';
import { readConnectionOptions, toPostgresTls } from './connection-options.ts';

const none = { databaseTlsCaFile: null, databaseTlsCertFile: null, databaseTlsKeyFile: null };

describe('toPostgresTls', () => {
  it('is null without a CA', () => {
    expect(toPostgresTls(none)).toBeNull();
  });

  it('accepts a CA, with or without a certificate', () => {
    expect(toPostgresTls({ ...none, databaseTlsCaFile: 'ca' })).toEqual({
      caFile: 'ca',
      certFile: null,
      keyFile: null,
    });
    const all = { databaseTlsCaFile: 'ca', databaseTlsCertFile: 'c', databaseTlsKeyFile: 'k' };
    expect(toPostgresTls(all)).toEqual({ caFile: 'ca', certFile: 'c', keyFile: 'k' });
  });

  it('rejects a certificate without its key or CA', () => {
    for (const settings of [
      { ...none, databaseTlsCaFile: 'ca', databaseTlsCertFile: 'c' },
      { ...none, databaseTlsCaFile: 'ca', databaseTlsKeyFile: 'k' },
      { ...none, databaseTlsCertFile: 'c', databaseTlsKeyFile: 'k' },
    ]) {
      expect(() => toPostgresTls(settings)).toThrow(/DATABASE_TLS/);
    }
  });
});

describe('readConnectionOptions', () => {
  it('keeps a URL that turns verification off, if no CA is set', async () => {
    const url = 'postgres://u:p@host/db?sslmode=no-verify';
    expect(await readConnectionOptions(url, null, 'app')).toEqual({
      connectionString: url,
      connectionTimeoutMillis: 5_000,
      keepAlive: true,
      application_name: 'app',
    });
  });

  it.each([
    ['db.example.com/db', false],
    ['postgres:5432/db?sslmode=', false],
    ['localhost/db?host=10.0.0.1', false],
    ['127.0.0.1.example.com/db', false],
    ['postgres/db?sslmode=disable', true],
    ['127.0.0.1/db', true],
    ['[::1]/db', true],
    ['/db?host=/run/postgresql', true],
  ])('accepts %s without encryption: %s', async (rest, isAccepted) => {
    const result = await readConnectionOptions(`postgres://${rest}`, null, 'app').catch(String);
    expect(typeof result === 'string' && result.includes('needs the parameter sslmode')).toBe(
      !isAccepted,
    );
  });

  it('fails if a file does not exist', async () => {
    const tls = { caFile: '/nowhere/ca.crt', certFile: null, keyFile: null };
    await expect(readConnectionOptions('postgres://host/db', tls, 'app')).rejects.toThrow(
      /DATABASE_TLS_CA_FILE.*nowhere/,
    );
  });
});

it('reads a URL as psql does', async () => {
  const url = 'postgres://ada:a%2Fb@[::1]?dbname=shop&options=-c jit=off';
  const client = new Client(await readConnectionOptions(url, null, 'app'));
  expect(client).toMatchObject({ host: '::1', password: 'a/b', database: 'shop' });
});
