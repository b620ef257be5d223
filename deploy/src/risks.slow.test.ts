/** The unsafe values that the charts report to the API. Read next: docs/runbooks/unsafe-settings.md. */
import { expect, it } from 'vitest';
import { type ChartName, render } from './testing/charts.ts';
import { getContainer, getEnvironment } from './testing/manifest.ts';

const loopback = 'settings.TRUSTED_PROXIES={127.0.0.1/32,::1/128}';
const policy = 'networkPolicy.enabled=true';
const fromProxy = 'networkPolicy.ingressFrom[0].ipBlock.cidr=192.0.2.0/24';
const ingress = 'ingress.enabled=true,ingress.hosts={a.test}';
const gateway = 'ingress.parentRefs[0].name=public';
const everywhere = 'rbac.namespaces={*}';

const cases: readonly (readonly [ChartName, readonly string[], readonly string[]])[] = [
  ['platform', [], []],
  ['platform', ['api.ingress.enabled=true,api.ingress.hosts={a.test}'], ['plain-http']],
  ['single-pod', [ingress], ['trusted-addresses,plain-http']],
  ['api', [policy], ['trusted-addresses']],
  ['api', [policy, fromProxy], []],
  ['api', [loopback, ingress, 'ingress.tls[0].secretName=tls'], []],
  ['api', [loopback, ingress, gateway], ['plain-http']],
  ['api', [loopback, ingress, gateway, 'ingress.parentRefs[0].port=80'], ['plain-http']],
  ['api', [loopback, ingress, gateway, 'ingress.parentRefs[0].sectionName=https'], []],
  ['api', [loopback, everywhere], []],
  ['api', [loopback, everywhere, 'rbac.secrets=true'], ['all-secrets']],
];

it.each(cases)('%s with %j reports %j', async (chart, set, expected) => {
  const deployments = (await render(chart, { set })).filter(({ kind }) => kind === 'Deployment');
  const reported = deployments.flatMap(
    (each) => getEnvironment(getContainer(each))['CHART_RISKS'] ?? [],
  );
  expect(reported).toEqual(expected);
});
