import type { Gateway } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { type Fields, judge, type Situation } from '../testing/judge.ts';

const nowMs = 1_000_000;
const minutesAgo = (minutes: number) => new Date(nowMs - minutes * 60_000).toISOString();

const publish = (ingress: object = {}): Fields => ({
  service: { ports: [{ port: 80 }] },
  ingress: { host: 'a.shop.test', ...ingress },
});
const site = publish();
const withAlias = publish({ aliases: ['b.other.test'] });
const withAuth = publish({ annotations: { 'example.com/auth-url': 'https://sso.test' } });

const listener = {
  name: 'shop',
  port: 443,
  protocol: 'HTTPS',
  hostname: '*.shop.test',
  allowedRoutes: { namespaces: { from: 'Selector' } },
};

/** The running spec has a route for this Gateway. Null: it doesn't exist. */
function behind(fields: object | null = {}, status: object = {}): Situation {
  const gateway: Gateway | null = fields && {
    metadata: { generation: 2 },
    spec: { listeners: [{ ...listener, ...fields }] },
    status,
  };
  const gateways = new Map([['edge/public', gateway]]);
  return { nowMs, published: ['HTTPRoute'], gateway: 'edge/public', gateways };
}

const failed = (type: string, reason: string, observedGeneration = 2) => ({
  conditions: [{ type, status: 'False', reason, observedGeneration }],
});
const editRoute = (edit: object, situation = behind()): Situation => ({
  ...situation,
  edits: { HTTPRoute: edit },
});
const reported = (status: object, name = 'public') =>
  editRoute({
    metadata: { generation: 2 },
    status: { parents: [{ parentRef: { namespace: 'edge', name }, ...status }] },
  });
const outdatedFor = (minutes: number) =>
  editRoute({
    metadata: { creationTimestamp: minutesAgo(9), managedFields: [{ time: minutesAgo(minutes) }] },
    status: { parents: [{ parentRef: { name: 'former' } }] },
  });
const parents = (...parentRefs: object[]) => editRoute({ spec: { parentRefs } }, behind(null));

const withClasses = (hasDefault: boolean, edit: object = {}): Situation => ({
  nowMs,
  expectsIngressAddress: true,
  ingressClasses: { names: ['traefik'], hasDefault },
  edits: { Ingress: edit },
});
const createdAt = (minutes: number) => ({ metadata: { creationTimestamp: minutesAgo(minutes) } });
const annotated = (value: string): Situation => ({
  ...behind(),
  published: ['Ingress'],
  edits: { Ingress: { metadata: { annotations: { 'windlass.dev/gateway': value } } } },
});
const aliases = (count: number) =>
  publish({ aliases: Array.from({ length: count }, (_, index) => `a${index}.shop.test`) });
const listedByOthers = (own: string): Situation => ({
  ...behind(),
  published: [],
  allowedHosts: [own],
  hostsOfOtherTeams: ['a.shop.test'],
});
const toRule = (value: string) => ({
  matches: [{ path: { type: 'PathPrefix', value } }],
  backendRefs: [{ name: 'web', port: 80 }],
});
const withRule = (path: string) => editRoute({ spec: { rules: [toRule('/'), toRule(path)] } });
const rejected = failed('Accepted', 'NotAllowedByListeners');
const inOwnNamespace = { allowedRoutes: { namespaces: { from: 'Same' } } };
const noHost = 'object-missing ingress.host';
const noAuth = 'policy-violation ingress.annotations["example.com/auth-url"]';

const cases: [name: string, verdict: string, before: Fields, after: Fields, Situation][] = [
  ['a listener covers a new host', '', {}, site, behind()],
  ['a wildcard covers several parts', '', {}, publish({ host: 'x.y.shop.test' }), behind()],
  ['a listener has no host', '', {}, withAlias, behind({ hostname: undefined })],
  ['the Gateway is unreadable', '', {}, site, { ...behind(), gateways: new Map() }],
  ['a new route has no Gateway', noHost, {}, site, behind(null)],
  ['the listener has another port', noHost, {}, site, behind({ port: 80 })],
  ['the listener passes TLS through', noHost, {}, site, behind({ protocol: 'TLS' })],
  ['the listener is for its own namespace', noHost, {}, site, behind(inOwnNamespace)],
  ['the host is the bare domain', noHost, {}, publish({ host: 'shop.test' }), behind()],
  ['a new alias has no listener', 'object-missing ingress.aliases[0]', site, withAlias, behind()],
  ['there are 16 hosts', '', site, aliases(15), behind()],
  ['there are 17 hosts', 'refused-by-kubernetes ingress.aliases', site, aliases(16), behind()],
  [
    'the team has lost the host',
    'policy-violation ingress.host',
    site,
    site,
    { ...editRoute({ spec: { hostnames: ['edited.shop.test'] } }), allowedHosts: [] },
  ],
  [
    'another team lists the host of a deleted route',
    'policy-violation ingress.host',
    site,
    site,
    listedByOthers('*.shop.test'),
  ],
  ['both teams list it', 'edit-undone', site, site, listedByOthers('a.shop.test')],
  [
    "the path moves to an admin's rule",
    'policy-violation ingress.path',
    site,
    publish({ path: '/admin' }),
    withRule('/admin/'),
  ],
  ["an admin's rule has the same path", '', site, site, withRule('/')],
  ['the route still has a lost host', '', site, site, { ...behind(), allowedHosts: [] }],
  ['all hosts change', 'unsafe-change ingress', site, publish({ host: 'b.shop.test' }), behind()],
  [
    "an admin's host is dropped",
    'edit-undone',
    site,
    site,
    editRoute({ spec: { hostnames: ['a.shop.test', 'added.shop.test'] } }),
  ],
  ['a new route has an annotation', noAuth, {}, withAuth, behind()],
  ['a route gets an annotation', noAuth, site, withAuth, behind()],
  [
    'a rollback restores an annotation',
    'field-ignored',
    site,
    withAuth,
    { ...behind(), rollback: 'healthy then' },
  ],
  ['a route keeps an annotation', 'field-ignored', withAuth, withAuth, behind()],
  [
    'a route with an annotation gets a host',
    noAuth,
    withAuth,
    publish({ ...withAuth.ingress, aliases: ['b.shop.test'] }),
    behind(),
  ],
  [
    'an admin moves an Ingress with an annotation',
    '',
    withAuth,
    withAuth,
    annotated('edge/public'),
  ],
  ['an admin names no namespace', 'field-ignored', site, site, annotated('public')],
  ['a route was deleted', 'edit-undone', site, site, { ...behind(), published: [] }],
  [
    'a new route has a timeout and a missing certificate',
    'field-ignored field-ignored',
    {},
    publish({ tlsSecret: 'gone', annotations: { 'nginx.org/proxy-read-timeout': '60' } }),
    { ...behind(), objects: { 'Secret/gone': null } },
  ],
  ['the Gateway is gone', 'critical gateway-missing', site, site, behind(null)],
  ['a listener is gone', 'critical no-listener', withAlias, withAlias, behind()],
  ['the route has no parent', 'critical gateway-missing', site, site, parents()],
  [
    'another parent may serve it',
    '',
    site,
    site,
    parents({ namespace: 'edge', name: 'public' }, { kind: 'ListenerSet', name: 'own' }),
  ],
  ['the route is rejected', 'critical not-accepted', site, site, reported(rejected)],
  [
    'the backend is unknown',
    'critical not-accepted',
    site,
    site,
    reported(failed('ResolvedRefs', 'BackendNotFound')),
  ],
  ['a former parent has rejected it', '', site, site, reported(rejected, 'former')],
  ['a former generation was rejected', '', site, site, reported(failed('Accepted', 'Old', 1))],
  ['the change writes a rejected route', '', site, aliases(1), reported(rejected)],
  ['the route is new', '', site, site, editRoute(createdAt(4))],
  ['the route gets no status', 'critical no-status', site, site, editRoute(createdAt(5))],
  ['the route has a new parent', '', site, site, outdatedFor(4)],
  ['its new parent gives no status', 'critical no-status', site, site, outdatedFor(5)],
  [
    'the Gateway is not programmed',
    'critical not-programmed',
    site,
    site,
    behind({}, failed('Programmed', 'AddressNotAssigned')),
  ],
  [
    'the listener is not programmed, and so rejects the route',
    'critical not-programmed',
    site,
    site,
    {
      ...reported(rejected),
      ...behind({}, { listeners: [{ name: 'shop', ...failed('Programmed', 'Invalid') }] }),
    },
  ],
  [
    'the Gateway was not programmed earlier',
    '',
    site,
    site,
    behind({}, failed('Programmed', '', 1)),
  ],
  ['a new Ingress has a class', '', {}, site, withClasses(true)],
  ['a new Ingress has no class', 'warning no-address', {}, site, withClasses(false)],
  [
    'the class of an Ingress is gone',
    'warning no-address',
    site,
    site,
    withClasses(true, { spec: { ingressClassName: 'nginx' } }),
  ],
  ['an Ingress is young', '', site, site, withClasses(true, createdAt(4))],
  ['an Ingress gets no address', 'warning no-address', site, site, withClasses(true, createdAt(5))],
  [
    'an Ingress without a class has an address',
    '',
    site,
    site,
    withClasses(false, { status: { loadBalancer: { ingress: [{ ip: '10.0.0.1' }] } } }),
  ],
  ['addresses are ignored', '', {}, site, { ...withClasses(false), expectsIngressAddress: false }],
];

it.each(cases)('if %s: "%s"', (_name, expected, before, after, situation) => {
  const { refusals, warnings, lasting } = judge(before, after, situation);
  const unserved = lasting
    .filter(({ code }) => code === 'not-served')
    .map(({ severity = 'warning', parameters }) => `${severity} ${parameters?.state}`);
  const others = warnings.map(({ code }) => code).filter((code) => code !== 'not-served');
  const refused = refusals.map(({ code, field }) => `${code} ${field}`);
  expect((refused.length > 0 ? refused : [...unserved, ...others]).join(' ')).toBe(expected);
});

it('explains each finding', async () => {
  const lines = cases.flatMap(([, , before, after, situation]) => {
    const { refusals, warnings } = judge(before, after, situation);
    const shown = refusals.length > 0 ? refusals : warnings;
    return shown.map(({ field, message }) => `${field}: ${message}\n`);
  });
  await expect([...new Set(lines)].join('')).toMatchFileSnapshot('../testdata/serving.txt');
});
