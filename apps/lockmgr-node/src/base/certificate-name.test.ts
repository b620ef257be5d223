import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder, testAuthority } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { requireCertificateName } from './certificate-name.ts';

it("names the node's address if its certificate isn't valid for it", async () => {
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const tlsCertFile = join(folder.path, 'tls.crt');
  const authority = await testAuthority('ca');
  writeFileSync(tlsCertFile, (await authority.issue('lockmgr', ['*.east.svc'])).certificate);
  const check = (host: string) =>
    requireCertificateName({ nodeName: 'a', peers: [`a=${host}:9090`], tlsCertFile });
  await check('a.east.svc');
  await expect(check('a.west.svc')).rejects.toThrow("isn't valid for a.west.svc,");
});
