/** `make release VERSION=0.1.0 [REGISTRY=…] [PLATFORMS=…]`. Read next: release.ts. */
import { delimiter, join, resolve } from 'node:path';
import { toTag } from './checkout.ts';
import { packLockProto } from './examples/pack-lock-proto.ts';
import { packPackages } from './packages/pack-packages.ts';
import { type Folders, release } from './release.ts';
import { parseRequest } from './request.ts';
import { ToolError } from './run-tool.ts';
import { writeSboms } from './sbom.ts';

const root = resolve(import.meta.dirname, '../../..');
// Also for programs that run in the copy of the commit. tools/bin is last: it compiles Helm, which
// takes minutes, and is only needed if the user has none.
const path = [join(root, 'node_modules/.bin'), process.env['PATH'], join(root, 'tools/bin')];
process.env['PATH'] = path.join(delimiter);

const problems = await run().catch((error: unknown) => {
  if (!(error instanceof ToolError)) throw error;
  return [`${error.message}\nThe release isn't complete. It is safe to run the command again.`];
});
for (const problem of problems) console.error(`✗ ${problem}`);
process.exitCode = problems.length > 0 ? 1 : 0;

async function run(): Promise<readonly string[]> {
  const request = parseRequest(process.env);
  if (!request.ok) return request.error;
  const { version, registry } = request.value;
  const packCode = async ({ source, outDir }: Folders, apps: readonly string[]) => {
    report('Packing the npm packages, lock.proto and its examples');
    await packPackages({ root, version, outDir: join(outDir, 'npm') });
    await packLockProto({ root: source, version, outDir });
    report('Listing the npm packages of each image');
    await writeSboms({ root, apps, version, outDir: join(outDir, 'sbom') });
  };
  const outcome = await release({ ...request.value, root, packCode, report });
  if (!outcome.ok) return outcome.error;
  const pushed = registry === null ? 'Nothing was pushed' : `It is also in ${registry.address}`;
  console.log(`✓ Version ${version} is in dist/release. ${pushed}.`);
  console.log(`To share its tag: git push origin ${toTag(version)}`);
  return [];
}

function report(step: string): void {
  console.log(`→ ${step}`);
}
