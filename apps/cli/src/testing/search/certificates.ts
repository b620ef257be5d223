/** Certificates for the hosts of the search. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder, testAuthority } from '@windlass/testkit';
import { type World, windlass } from './checks.ts';

export const allHosts = '*.example.com';

export const issue = async (host: string) => (await testAuthority('search')).issue(host, [host]);

/**
 * Runs a `secret set` that names the files tls.crt and tls.key. As an admin, because the teams of
 * other tests may have the same hosts.
 */
export async function runWithCertificate(world: World, line: string, host: string) {
  const { certificate, key } = await issue(host);
  const folder = temporaryFolder();
  writeFileSync(join(folder.path, 'tls.crt'), certificate);
  writeFileSync(join(folder.path, 'tls.key'), key);
  const withPaths = line.replaceAll(/(?<=--from-file )tls\.\w+/g, (file) =>
    join(folder.path, file),
  );
  return windlass(world, withPaths, '', 'admin').finally(() => folder.remove());
}

export const setCertificate = (world: World, name: string, host = allHosts) =>
  runWithCertificate(world, `secret set ${name} --from-file tls.crt --from-file tls.key`, host);
