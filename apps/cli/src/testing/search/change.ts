/** Runs a command that changes the deployment, with the checks of verdicts.ts and harm.ts. */
import type { Schemas } from '@windlass/api-client';
import { expect } from 'vitest';
import { type Result, readReported, type World, windlass } from './checks.ts';
import {
  expectTrueRisks,
  expectTrueWarnings,
  isRefusal,
  type Known,
  listWarnings,
  type Side,
} from './harm.ts';
import { readSnapshot } from './snapshot.ts';
import {
  dryRun,
  expectAgreement,
  expectSameVerdict,
  listRisks,
  parseSpec,
  readNewest,
  sendAnyway,
  toRequest,
  toVerdict,
} from './verdicts.ts';

type Command = { readonly line: string; readonly stdin: string };

/** Overrides a refusal. The caller judges failures. */
export async function change(
  known: Known,
  world: World,
  line: string,
  stdin = '',
): Promise<Result> {
  const [command = ''] = line.split(' ');
  const before = await readSide(world);
  // The garbage collector may still be deleting the objects of a deleted Deployment.
  const isCollecting = known.isDamaged && before.workload.template === undefined;
  // A controller counts the usage of a quota, some time after each change.
  const isSteady = !isCollecting && !known.hasQuota;
  const run = (text: string, accepted: readonly string[]) =>
    isSteady
      ? runAfterDryRun(world, { line: text, stdin }, before, accepted)
      : windlass(world, text, stdin);

  let result = await run(line, line.includes('--accept-risk') ? ['all'] : []);
  const refused = isRefusal(result) ? listRisks(result.stderr) : [];
  if (isRefusal(result)) {
    const { workload } = await readSnapshot(world);
    if (!isCollecting)
      expect(workload, 'check 11: a refusal changes nothing').toEqual(before.workload);
    result = await run(takeSuggestedOverride(world) ?? `${line} --accept-risk`, refused);
    expect(isRefusal(result) && result.stderr, 'check 11: the override works').toBe(false);
  }
  if (result.code !== 0) return result;

  const effect = { command, before, after: await readSide(world) };
  expectTrueWarnings(effect, known, result);
  expectTrueRisks(effect, known, refused);
  if (refused.length > 0)
    expect(listWarnings(result), 'check 11: an accepted risk is a warning').not.toEqual([]);
  return result;
}

/** Check 16. A rejected rollback names the command that returns to the earlier data. */
function takeSuggestedOverride({ advice }: World): string | undefined {
  const index = advice.findLastIndex(({ suggestion }) => suggestion.line.includes('--accept-risk'));
  return index === -1 ? undefined : advice.splice(index, 1)[0]?.suggestion.line;
}

async function readSide(world: World): Promise<Side> {
  const revisions: Schemas['Revision'][] = (await readReported(world, '/history')).items ?? [];
  const applied = revisions.find(({ status }) => status === 'SUCCESS');
  const listedClaims = (applied?.spec.volumeClaims ?? []).map(({ name }) => name);
  const listsOtherPort = (applied?.spec.service?.ports ?? []).some(({ name }) => name === 'other');
  return { ...(await readSnapshot(world)), listedClaims, listsOtherPort };
}

/** @param accepted the risks that the user was shown. The dry run accepts only these. */
async function runAfterDryRun(
  world: World,
  { line, stdin }: Command,
  before: Side,
  accepted: readonly string[],
): Promise<Result> {
  const request = await toRequest(world, line, stdin);
  const predicted = await dryRun(world, request, accepted);
  if (line.startsWith('apply') && accepted.length === 0) {
    const spec = parseSpec(stdin);
    if (spec.image !== before.image) await expectSameVerdict(world, spec, predicted);
  }
  const last = await readNewest(world);
  const result = await windlass(world, line, stdin);
  const newest = await readNewest(world);
  const hasNewRevision = newest !== undefined && newest.revision !== last?.revision;
  if (hasNewRevision) expectAgreement(predicted, toVerdict(newest));
  else if (predicted.isRejected) expectAgreement(predicted, await sendAnyway(world, request));
  return result;
}
