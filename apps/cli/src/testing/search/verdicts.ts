/**
 * Checks 13 and 14. They use the API, because `apply` and `rollback` print the verdict of their own
 * dry run, and stop if it is a rejection. That would hide what the worker decides.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Schemas } from '@windlass/api-client';
import { required } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { callApi, readReported, soon, type World } from './checks.ts';
import { respell, type Spec, spellings } from './spellings.ts';

type Request = { readonly method: string; readonly path: string; readonly body: object };
type Warning = { readonly field: string; readonly message: string };
export type Verdict = {
  readonly isRejected: boolean;
  readonly risks: readonly string[];
  readonly warnings: readonly Warning[];
  /** Why it is rejected. Only for the message of a failed check. */
  readonly reason: string;
};

export const listRisks = (text: string) =>
  ['data-loss', 'data-swap', 'host-swap', 'outage', 'port-swap', 'wrong-port'].filter((risk) =>
    new RegExp(`acceptRisk=[\\w,-]*${risk}`).test(text),
  );

function toRejection(cause: unknown): Verdict {
  const reason = JSON.stringify(cause);
  return { isRejected: true, risks: listRisks(reason), warnings: [], reason };
}

function toApproval(warnings: readonly Warning[] = []): Verdict {
  return { isRejected: false, risks: [], warnings, reason: '' };
}

const toId = ({ name, namespace }: World) => `${name}.${namespace}`;
const toPut = (world: World, body: Spec) => ({ method: 'PUT', path: toId(world), body });

export function parseSpec(document: string): Spec {
  const { deployment: _name, ...spec } = parse(document);
  return spec;
}

/** The request that a command sends. */
export async function toRequest(world: World, line: string, stdin = ''): Promise<Request> {
  const [command, _name, argument] = line.split(' ');
  const count = Number(argument);
  const post = (body: object) => ({ method: 'POST', path: `${toId(world)}/${command}`, body });
  if (command === 'apply') return toPut(world, parseSpec(stdin));
  if (command === 'scale') return post({ replicas: count });
  if (command === 'rollback' && count > 0) return post({ revision: count });
  if (command !== 'deploy' && command !== 'promote') return post({});
  // Both set a new image, and no verdict depends on its tag.
  const { requestId } = await readReported(world);
  return { method: 'PATCH', path: `requests/${requestId}`, body: { image: 'shop:next' } };
}

export function dryRun(
  world: World,
  { method, path, body }: Request,
  accepted: readonly string[] = [],
): Promise<Verdict> {
  const query = accepted.length > 0 ? `&acceptRisk=${accepted.join(',')}` : '';
  return eventually(async () => {
    const response = await callApi(world, `${path}?dryRun=server${query}`, body, method);
    // A busy cluster is no verdict.
    if (response.code === 'unavailable') throw new Error(response.detail);
    if (response.valid) return toApproval(response.warnings);
    return toRejection(response.problems ?? response);
  }, soon);
}

/** Undefined before the first change. */
export async function readNewest(world: World): Promise<Schemas['Revision'] | undefined> {
  return (await readReported(world, '/history?limit=1')).items?.[0];
}

/** Sends a request that the command line has held back. */
export async function sendAnyway(world: World, { method, path, body }: Request): Promise<Verdict> {
  const response = await callApi(world, path, body, method);
  if (response.revision === undefined) return toRejection(response);
  return eventually(async () => {
    const newest = required(await readNewest(world), 'a revision');
    if (newest.status === 'OPEN') throw new Error('the revision is still open');
    return toVerdict(newest);
  }, soon);
}

export function toVerdict({ status, error, warnings }: Schemas['Revision']): Verdict {
  return status === 'FAILURE' ? toRejection(error) : toApproval(warnings);
}

/** Check 13. */
export function expectAgreement(predicted: Verdict, real: Verdict) {
  const [expected, found] = [predicted, real].map(({ isRejected, risks, warnings }) => ({
    isRejected,
    risks,
    warnings: new Set(warnings.map(({ message }) => message)),
  }));
  const reasons = `${predicted.reason}\n${real.reason}`;
  expect(found, `check 13: the dry run and the change agree\n${reasons}`).toEqual(expected);
}

/** A message may quote the spelling, and a field may have a position in a list. */
function toEssence({ isRejected, risks, warnings }: Verdict) {
  const fields = warnings.map(({ field }) => field.replaceAll(/\[\d+\]/g, ''));
  return { isRejected, risks, fields: fields.toSorted() };
}

/** Check 14. @param spec needs a new image, or only a respelling might replace the pods */
export async function expectSameVerdict(world: World, spec: Spec, verdict: Verdict) {
  const judge = (chosen: readonly string[]) =>
    dryRun(world, toPut(world, respell(spec, world, chosen)));
  const all = await judge(spellings);
  if (isDeepStrictEqual(toEssence(all), toEssence(verdict))) return;
  // Only a failure is worth a dry run for each spelling, to name the one at fault.
  for (const each of spellings) expectSameEssence(verdict, await judge([each]), each);
  expectSameEssence(verdict, all, 'all spellings');
}

/** Check 14 for `deploy`. @param spec the file that is running */
export async function expectSameAsFile(world: World, spec: Spec) {
  const byCommand = await dryRun(world, await toRequest(world, 'deploy'));
  const byFile = await dryRun(world, toPut(world, { ...spec, image: 'shop:next' }));
  expectSameEssence(byFile, byCommand, '`deploy` instead of the file');
}

function expectSameEssence(expected: Verdict, found: Verdict, spelling: string) {
  const both = JSON.stringify([expected, found]);
  expect(toEssence(found), `check 14: the same verdict with ${spelling}\n${both}`).toEqual(
    toEssence(expected),
  );
}
