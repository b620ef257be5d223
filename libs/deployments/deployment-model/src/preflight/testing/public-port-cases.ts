/** The part of cases.ts about the port to which the hosts lead. */
import type { Case, Fields } from './judge.ts';

type ServicePort = NonNullable<Fields['service']>['ports'][number];
const publish = (servicePorts: ServicePort[], more: Fields = {}) => ({
  ingress: { host: 'a.test', aliases: ['b.test'] },
  service: { ports: servicePorts },
  ...more,
});
const declare = (...numbers: number[]) => ({
  ports: numbers.map((containerPort) => ({ containerPort })),
});
const [http, admin] = [
  { name: 'http', port: 8080 },
  { name: 'admin', port: 9090 },
];
const httpTo = (targetPort: number | string) => ({ ...http, targetPort });
const nameWeb = (web: number, spare: number) => ({
  containers: [
    {
      name: 'side',
      image: 'side:1',
      ports: [{ name: 'web', containerPort: web }, { containerPort: spare }],
    },
  ],
});
const [httpFirst, adminFirst] = [publish([http, admin]), publish([admin, http])];
const [httpOnly, bothPorts] = [publish([http]), declare(8080, 9090)];
const moved = 'port-swap service';
export const publicPorts: Case[] = [
  ['a port is added at the start', moved, httpOnly, adminFirst],
  ['a port is added at the end', 'ok', httpOnly, httpFirst],
  ['the ports are reordered', moved, httpFirst, adminFirst],
  ['the old port is renamed too', moved, httpOnly, publish([admin, { name: 'web', port: 8080 }])],
  ['the old port gets a new target too', moved, httpOnly, publish([admin, httpTo(3000)])],
  [
    'an unnamed port gets a name, a new target and the second place',
    moved,
    publish([{ port: 8080 }]),
    publish([admin, httpTo(3000)]),
  ],
  ['only the pods keep the old port', moved, httpFirst, publish([admin], bothPorts)],
  ['the target moves to another port', moved, httpOnly, publish([httpTo(9090)], bothPorts)],
  [
    'the targets are swapped',
    moved,
    httpFirst,
    publish([httpTo(9090), { ...admin, targetPort: 8080 }]),
  ],
  [
    "the target's name moves to another port",
    moved,
    publish([httpTo('web')], nameWeb(8080, 9090)),
    publish([httpTo('web')], nameWeb(9090, 8080)),
  ],
  [
    'a rollback reorders the ports',
    'warning service',
    adminFirst,
    httpFirst,
    { rollback: 'healthy now' },
  ],
  ['the only port changes', 'ok', httpOnly, publish([{ port: 3000 }], declare(3000))],
  ['the first of two ports changes', 'ok', httpFirst, publish([httpTo(3000), admin])],
  ['the old port is removed everywhere', 'ok', httpFirst, publish([admin], declare(9090))],
  [
    'a wrong target is corrected',
    'ok',
    publish([httpTo(80)], bothPorts),
    publish([http], bothPorts),
  ],
  [
    'another port with that target is first',
    'ok',
    httpOnly,
    publish([{ ...httpTo(8080), name: 'web', port: 80 }, http]),
  ],
  ['private ports are reordered', 'ok', { service: httpFirst.service }, adminFirst],
];
