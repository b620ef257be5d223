/** Check 5 while a revision is open. */
import { eventually } from '@windlass/testkit';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import {
  callApi,
  type Model,
  readReported,
  soon,
  toStep,
  type World,
  windlass,
  withoutAdvice,
} from './checks.ts';
import type { File } from './files.ts';
import { type Kind, list, toPath } from './objects.ts';
import { applyFile, remove } from './users.ts';

const migration = { image: 'shop:2-sleep-600', release: { command: ['migrate'] } };

const deleteDuringMigration = (kind: Kind) =>
  toStep(
    `delete ${kind} during a migration`,
    async (model, world, file) => {
      const { requestId } = await readReported(world);
      await callApi(world, `requests/${requestId}`, migration);
      for (const { metadata } of await list(world, kind)) {
        await world.kube.send('DELETE', toPath(world, kind, metadata.name));
        await expectShown(world, `${metadata.name} is missing`);
      }
      await startOver(model, world, file);
    },
    ({ hasQuota, isDamaged }) => !hasQuota && !isDamaged,
  );

function expectShown(world: World, text: string) {
  return eventually(async () => {
    const { stdout } = await windlass(withoutAdvice(world), `why ${world.name}`);
    expect(stdout, 'check 5: an open revision hides nothing').toContain(text);
  }, soon);
}

/** The deletion also stops the migration. */
async function startOver(model: Model, world: World, file: File) {
  await remove(world);
  Object.assign(model, { file: null, revisions: new Map() });
  await applyFile(model, world, file);
}

export const migrationSteps = [
  fc
    .constantFrom<Kind>('services', 'ingresses', 'horizontalpodautoscalers', 'poddisruptionbudgets')
    .map(deleteDuringMigration),
];
