/** The values of docs/operations/managed-clusters.md. The suite `managed` of tools/cluster-test runs pods. */
import { required } from '@windlass/base';
import { shellExamples } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { render } from './testing/charts.ts';
import { readYamlExample, toAssignments } from './testing/examples.ts';
import { getContainer, getEnvironment, only } from './testing/manifest.ts';

const guide = 'docs/operations/managed-clusters.md';
const setJson = toAssignments(readYamlExample(guide, 'teams:'));
const objects = await render('platform', { setJson });

it('gives each IAM role to the account that the role trusts', () => {
  const calls = shellExamples(guide)
    .join('\n')
    .match(/^create_role .*/gm);
  const expected = objects.flatMap(({ kind, metadata: { namespace, name, annotations } }) => {
    const role = annotations?.['eks.amazonaws.com/role-arn']?.split('/')[1];
    return kind === 'ServiceAccount' && role ? [`create_role ${role} ${namespace}:${name}`] : [];
  });
  expect(new Set(required(calls, "the guide's roles"))).toEqual(new Set(expected));
});

it('creates a store without a key, in the folder that its role can write', () => {
  expect(only(objects, 'ObjectStore')).toMatchObject({
    spec: {
      configuration: {
        destinationPath: 's3://acme-backups/shop',
        s3Credentials: { inheritFromIAMRole: true },
      },
    },
  });
  expect(shellExamples(guide).join('\n')).toContain('"arn:aws:s3:::acme-backups/shop/*"');
});

it("uses one Gateway for the API and the teams' sites", () => {
  expect(only(objects, 'HTTPRoute')).toMatchObject({
    spec: { parentRefs: [{ namespace: 'edge', name: 'public', port: 443 }] },
  });
  for (const name of ['windlass-api', 'windlass-worker']) {
    const named = objects.filter(({ metadata }) => metadata.name === name);
    const settings = getEnvironment(getContainer(only(named, 'Deployment')));
    expect(settings).toMatchObject({ GATEWAY: 'edge/public' });
  }
});
