import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { configMaps } from '@windlass/kube';
import { eventually, temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { testSettings, workerFixture } from '../testing/worker-fixture.ts';

const toPem = (text: string) => `-----BEGIN CERTIFICATE-----\n${text}\n-----END CERTIFICATE-----\n`;

it('passes on a new CA and restores the ConfigMap, without changing the pods', async () => {
  const folder = temporaryFolder();
  onTestFinished(() => folder.remove());
  const fixture = await workerFixture();
  onTestFinished(() => fixture.close());
  const { kube, namespace, prefix } = fixture;
  const key = { namespace, name: 'windlass-locks' };
  const readCa = async () => (await kube.get(configMaps, key)).data?.['ca.crt'];
  const locks = { locksAddress: ['lockmgr.ops:9090'], locksCaFile: join(folder.path, 'ca.crt') };
  writeFileSync(locks.locksCaFile, toPem('old'));
  fixture.start({ settings: { ...testSettings, natsSubjectPrefix: prefix, ...locks } });
  await fixture.finished(await fixture.create('elected', { locks: true }));
  expect(await readCa()).toBe(toPem('old'));
  const before = await fixture.find('elected');

  writeFileSync(locks.locksCaFile, toPem('new'));
  await eventually(async () => expect(await readCa()).toBe(toPem('new')));
  await kube.delete(configMaps, key);
  await eventually(async () => expect(await readCa()).toBe(toPem('new')));
  expect((await fixture.find('elected'))?.spec).toEqual(before?.spec);
});
