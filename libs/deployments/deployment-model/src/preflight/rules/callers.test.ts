import { expect, it } from 'vitest';
import { judgeDeletion } from '../index.ts';
import { type Fields, formatVerdict, judge } from '../testing/judge.ts';

const ports = [
  { name: 'http', port: 80 },
  { name: 'admin', port: 8080 },
];
const both = { service: { ports } };
const onlyHttp = { service: { ports: ports.slice(0, 1) } };
const variable = (value: string, name = 'TARGET') => ({ env: [{ name, value }] });
const toNeighbors = (fields: Fields) => [
  { identifier: 'shop', spec: { image: 'shop:1', replicas: 1, ...fields } },
];

it.each<[Fields, 'port' | 'Service' | 'neither']>([
  [variable('http://web:8080/v1'), 'port'],
  [variable('web:8080'), 'port'],
  [variable('a:1,web.default:8080'), 'port'],
  [variable('amqp://ada:secret@web.default.svc.cluster.local:8080'), 'port'],
  [variable('dns:///web:8080'), 'port'],
  [{ args: ['--upstream=web:8080'] }, 'port'],
  [{ containers: [{ name: 'proxy', image: 'p:1', command: ['curl http://web:8080'] }] }, 'port'],
  [{ replicas: 0, jobs: [{ name: 'ping', schedule: '@daily', args: ['web:8080'] }] }, 'port'],
  [variable('http://web/'), 'Service'],
  [variable('redis://web'), 'Service'],
  [variable('web', 'WEB_HOST'), 'Service'],
  [variable('web', 'ROLE'), 'neither'],
  [variable('http://web:9999'), 'neither'],
  [variable('http://web.staging:8080'), 'neither'],
  [variable('http://web.example.com:8080'), 'neither'],
  [variable('http://old-web:8080'), 'neither'],
  [variable('ghcr.io/acme/web:8080'), 'neither'],
  [variable('http://web:8080@other/'), 'neither'],
  [{ ...variable('http://web:8080'), replicas: 0 }, 'neither'],
])('a caller with %j breaks without the: %s', (caller, needed) => {
  const situation = { neighbors: toNeighbors(caller) };
  const toVerdict = (isBroken: boolean) => (isBroken ? 'broken-caller service' : 'ok');
  expect(formatVerdict(judge(both, onlyHttp, situation))).toBe(toVerdict(needed === 'port'));
  expect(formatVerdict(judge(both, {}, situation))).toBe(toVerdict(needed !== 'neither'));
});

it('names the caller of a deployment that is deleted, but not the value', () => {
  const spec = { image: 'web:1', replicas: 1, ...both };
  const deletion = { identifier: 'web.default', namespace: 'default', spec };
  const neighbors = toNeighbors(variable('http://ada:secret@web:8080'));
  expect(judgeDeletion(deletion, neighbors).refusals.map(({ message }) => message)).toEqual([
    'The deployment shop calls web:8080 in the variable TARGET, and this change removes the Service. Change or delete the caller first, or change both in one file. You can accept the risk (in the API, acceptRisk=broken-caller).',
  ]);
  expect(judgeDeletion({ ...deletion, acceptedRisk: 'all' }, neighbors).refusals).toEqual([]);
});
