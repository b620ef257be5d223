import { expect, it } from 'vitest';
import type { SpecChange } from '../spec/operations.ts';
import type { Engine, Operator } from '../spec/types.ts';
import { defaultSpec } from '../spec/types.ts';
import { checkChange } from './check-change.ts';
import { getDriver } from './registry.ts';

it.each<[Engine, Operator, SpecChange, readonly string[]]>([
  ['postgres', 'kubedb', { config: { max_connections: '200' } }, []],
  ['postgres', 'kubedb', { config: { port: '1', PORT: '1' } }, ['config.port', 'config.PORT']],
  ['mysql', 'kubedb', { config: { 'bind-address': '127.0.0.1' } }, ['config.bind-address']],
  [
    'mysql',
    'kubedb',
    { config: { loose_secure_file_priv: '' } },
    ['config.loose_secure_file_priv'],
  ],
  [
    'postgres',
    'kubedb',
    { synchronous: true, extensions: ['vector'] },
    ['extensions', 'synchronous'],
  ],
  ['redis', 'kubedb', { synchronous: false, extensions: [] }, []],
  ['redis', 'kubedb', { config: { include: '/run/secrets/token' } }, ['config.include']],
  ['postgres', 'kubedb', { config: { archive_command: 'id' } }, ['config.archive_command']],
  ['postgres', 'kubedb', { config: { log_directory: '.' } }, ['config.log_directory']],
  ['mysql', 'kubedb', { config: { general_log_file: 'my.cnf' } }, ['config.general_log_file']],
  ['postgres', 'cloudnative-pg', { memory: '16Mi' }, ['memory']],
  ['redis', 'kubedb', { memory: '64Mi' }, []],
  ['postgres', 'cloudnative-pg', { config: { archive_timeout: '30s' } }, []],
  ['postgres', 'cloudnative-pg', { config: { archive_timeout: '0' } }, ['config.archive_timeout']],
  [
    'postgres',
    'cloudnative-pg',
    { config: { archive_timeout: '6min' } },
    ['config.archive_timeout'],
  ],
])('%s on %s: %o has problems in %o', (engine, operator, change, fields) => {
  const problems = checkChange(getDriver(engine, operator), defaultSpec, change);
  expect(problems.map(({ field }) => field)).toEqual(fields);
});

it('lets a database keep its existing memory, even below the minimum', () => {
  const spec = { ...defaultSpec, memory: '32Mi' };
  const driver = getDriver('redis', 'kubedb');
  expect(checkChange(driver, spec, { cpu: '1', memory: '32Mi' })).toEqual([]);
  expect(checkChange(driver, spec, { memory: '1Mi' })).toEqual([
    { field: 'memory', message: 'must be at least 64Mi, not 1Mi', limit: '64Mi' },
  ]);
});

it.each(['1Mi', '100Mi'])('lets volumes below the minimum have %s', (storage) => {
  const spec = { ...defaultSpec, storage: '1Mi' };
  expect(checkChange(getDriver('redis', 'kubedb'), spec, { storage })).toEqual([]);
});

it('lets a database keep its existing parameters', () => {
  const spec = { ...defaultSpec, config: { include: '/etc/extra.conf' } };
  const driver = getDriver('redis', 'kubedb');
  const change = (include: string) => ({ config: { include, maxclients: '50' } });
  expect(checkChange(driver, spec, change('/etc/extra.conf'))).toEqual([]);
  expect(checkChange(driver, spec, change('/etc/other.conf'))).toHaveLength(1);
});
