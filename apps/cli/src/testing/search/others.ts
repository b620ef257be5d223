/** What people with kubectl, controllers, webhooks and quotas do to the same objects. */
import { eventually } from '@windlass/testkit';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { mutations } from './admission.ts';
import { type Model, readReported, soon, toStep, type World } from './checks.ts';
import { bodySize } from './files.ts';
import { type Kind, list, toPath } from './objects.ts';

/** A strategic merge patch, in which NAME is the deployment's name. Null deletes the object. */
type Edit = readonly [Kind, object | null];

const inMain = (fields: object) => ({
  spec: { template: { spec: { containers: [{ name: 'NAME', ...fields }] } } },
});
const backend = { service: { name: 'wrong', port: { number: 1 } } };

const deletions = (
  [
    'services',
    'ingresses',
    'horizontalpodautoscalers',
    'configmaps',
    'poddisruptionbudgets',
    'cronjobs',
    'serviceaccounts',
    'persistentvolumeclaims',
    'deployments',
  ] as const
).map((kind): Edit => [kind, null]);

const changes: readonly Edit[] = [
  ['services', { spec: { selector: { app: 'wrong' } } }],
  ['services', { spec: { selector: null } }],
  ['services', { spec: { type: 'ExternalName', externalName: 'wrong.example.com' } }],
  [
    'services',
    { spec: { ports: [{ $patch: 'replace' }, { name: 'http', port: 80, targetPort: 1 }] } },
  ],
  ['services', { metadata: { labels: null } }],
  ['services', { metadata: { ownerReferences: null } }],
  [
    'ingresses',
    {
      spec: {
        rules: [
          {
            host: 'NAME.example.com',
            http: { paths: [{ path: '/', pathType: 'Prefix', backend }] },
          },
        ],
      },
    },
  ],
  ['ingresses', { spec: { tls: null } }],
  ['ingresses', { metadata: { annotations: { [bodySize]: null } } }],
  ['horizontalpodautoscalers', { spec: { maxReplicas: 9 } }],
  ['horizontalpodautoscalers', { spec: { scaleTargetRef: { name: 'wrong' } } }],
  ['poddisruptionbudgets', { spec: { maxUnavailable: null, minAvailable: 7 } }],
  ['poddisruptionbudgets', { spec: { selector: { matchLabels: { app: 'wrong' } } } }],
  ['cronjobs', { spec: { suspend: true } }],
  ['cronjobs', { spec: { jobTemplate: inMain({ command: ['wrong'] }) } }],
  ['deployments', inMain({ image: 'hotfix:1' })],
  ['deployments', inMain({ env: null })],
  ['deployments', inMain({ lifecycle: null })],
  ['deployments', { spec: { template: { metadata: { labels: { tier: null } } } } }],
];

const additions: readonly Edit[] = [
  ['deployments', { spec: { replicas: 3 } }],
  ['deployments', { spec: { replicas: 0 } }],
  ['services', { spec: { ports: [{ name: 'other', port: 9_000 }] } }],
  ['ingresses', { metadata: { annotations: { 'other.example.com/auth': 'sso' } } }],
  ['horizontalpodautoscalers', { spec: { behavior: { scaleUp: { selectPolicy: 'Min' } } } }],
  ['cronjobs', { metadata: { labels: { other: 'yes' } } }],
];

/** Both strategies of Reloader. */
const reloads: readonly Edit[] = [
  ['deployments', inMain({ env: [{ name: 'STAKATER_KEYS_SECRET', value: 'COUNTER' }] })],
  [
    'deployments',
    {
      spec: {
        template: {
          metadata: { annotations: { 'reloader.stakater.com/last-reloaded-from': 'COUNTER' } },
        },
      },
    },
  ],
];

const edit =
  (isDamage: boolean) =>
  ([kind, patch]: Edit) =>
    toStep(
      patch ? `patch ${kind} ${JSON.stringify(patch)}` : `delete ${kind}`,
      async (model, world) => {
        const body = JSON.stringify(patch)
          .replaceAll('NAME', world.name)
          .replace('COUNTER', String(++model.counter));
        for (const { metadata } of await list(world, kind)) {
          const path = `${toPath(world, kind, metadata.name)}?fieldManager=kubectl-patch`;
          const { status, text } = await world.kube.send(
            patch ? 'PATCH' : 'DELETE',
            path,
            JSON.parse(body) ?? undefined,
          );
          // The garbage collector may have been faster.
          expect(`${status} ${text}`).toMatch(/^(?:200|404) /);
          if (isDamage) Object.assign(model, { isDamaged: true, previous: null, hasWorked: false });
        }
        if (patch === null)
          await eventually(async () => expect(await list(world, kind)).toEqual([]), soon);
        // People need longer for their next command than the watcher does.
        await eventually(async () => {
          const [live] = await list(world, 'deployments');
          expect((await readReported(world)).generation).toBe(live?.metadata.generation ?? 0);
        }, soon);
      },
    );

const toggle = (mutation: (typeof mutations)[number]) =>
  toStep(`toggle the webhook for ${mutation}`, async (_model, { admission: { active } }) => {
    if (!active.delete(mutation)) active.add(mutation);
  });

/** Null removes the quota. Resolves when admission has seen it. */
export async function setQuota(model: Model, world: World, hard: Record<string, number> | null) {
  const { kube } = world;
  if (hard === null) await kube.send('DELETE', toPath(world, 'resourcequotas', 'quota'));
  else {
    const spec = { hard: { ...hard, 'count/podtemplates': 0 } };
    await kube.send('POST', toPath(world, 'resourcequotas'), { metadata: { name: 'quota' }, spec });
  }
  const probe = {
    metadata: { name: 'probe' },
    template: { spec: { containers: [{ name: 'a', image: 'a' }] } },
  };
  await eventually(async () => {
    const path = `/api/v1/namespaces/${world.namespace}/podtemplates?dryRun=All`;
    expect((await kube.send('POST', path, probe)).text).toContain(
      hard ? 'exceeded quota' : '"PodTemplate"',
    );
  }, soon);
  model.hasQuota = hard !== null;
}

const toggleQuota = (hard: Record<string, number>) =>
  toStep(`toggle the quota ${JSON.stringify(hard)}`, (model, world) =>
    setQuota(model, world, model.hasQuota ? null : hard),
  );

const counted = [
  'services',
  'configmaps',
  'ingresses.networking.k8s.io',
  'cronjobs.batch',
  'jobs.batch',
];

export const otherSteps = [
  fc.constantFrom(...deletions).map(edit(true)),
  fc.constantFrom(...changes).map(edit(true)),
  fc.constantFrom(...additions).map(edit(false)),
  fc
    .tuple(fc.constantFrom(...counted), fc.nat(1))
    .map(([kind, count]) => toggleQuota({ [`count/${kind}`]: count })),
];

export const templateSteps = [
  fc.constantFrom(...reloads).map(edit(false)),
  fc.constantFrom(...mutations).map(toggle),
];
