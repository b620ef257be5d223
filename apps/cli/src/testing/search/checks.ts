/** The model of the search, and its checks. The numbers are those in ../../search.slow.test.ts. */
import { ExitCode } from '@windlass/errors';
import { eventually } from '@windlass/testkit';
import type * as fc from 'fast-check';
import { expect } from 'vitest';
import { runWindlass } from '../run.ts';
import { findSuggestions, type Suggestion } from '../suggestions.ts';
import type { Admission } from './admission.ts';
import { type Fact, type File, toFacts, toSpec } from './files.ts';
import { readFacts, type Target } from './objects.ts';

/** What a user knows, from the commands and their results. */
export type Model = {
  /** What the successful commands have requested. Null while there is no deployment. */
  file: File | null;
  /** What a rollback restores. Null if a user couldn't be sure. */
  previous: File | null;
  /** Whether the pods of `file` were reported as healthy. */
  hasWorked: boolean;
  /** The files of earlier revisions, by their number. */
  revisions: Map<number, File>;
  /** Whether others have deleted or changed something since the last apply. */
  isDamaged: boolean;
  /** Whether a spec has taken over what others added, so that a later one may remove it. */
  hasExported: boolean;
  /** The image that was running at the last `secret set`. */
  imageAtSecretSet: string | null;
  hasQuota: boolean;
  counter: number;
};
/** A suggestion that changes something, and the command that has made it. */
export type Advice = {
  readonly suggestion: Suggestion;
  readonly line: string;
  readonly stdin: string;
};
export type World = Target & {
  readonly url: string;
  readonly admission: Admission;
  readonly source: string;
  /** Whether `storageClassName` of files.ts is the cluster's default. */
  readonly hasDefaultClass: boolean;
  /** What the user was told to do, oldest first. See advice.ts. */
  readonly advice: Advice[];
  /** Makes the deployment's health and outage older, so that no step has to wait that long. */
  readonly skipMinutes: (world: World, minutes: number) => Promise<unknown>;
};
export type Result = Awaited<ReturnType<typeof runWindlass>>;
export type Step = fc.AsyncCommand<Model, World>;

/** The drift check runs every second here. The rest is for a busy machine. */
export const soon = { deadlineMs: 90_000 };

/** After each step, the reported health must come to match the cluster. */
export function toStep(
  title: string,
  run: (model: Model, world: World, file: File) => Promise<unknown>,
  isPossible: (model: Model) => boolean = () => true,
): Step {
  return {
    toString: () => `\n${title}`,
    check: (model) => model.file !== null && isPossible(model),
    run: async (model, world) => {
      if (model.file !== null) await run(model, world, model.file);
      await eventually(() => expectTrueHealth(model, world), soon);
    },
  };
}

/** Also runs the suggested commands that only read (check 16), and notes the first of the others. */
export async function windlass(world: World, line: string, stdin = '', user = 'ada') {
  const env = { WINDLASS_URL: world.url, WINDLASS_USER: user, WINDLASS_NAMESPACE: world.namespace };
  const result = await runWindlass(line, env, stdin);
  // JSON is for programs, and that of `status` includes the deployments of other searches.
  const suggestions = line.endsWith('-o json')
    ? []
    : findSuggestions(result.stdout + result.stderr);
  for (const { command } of suggestions.filter(({ isReadOnly }) => isReadOnly)) {
    const { code, stderr } = await eventually(async () => {
      const attempt = await runWindlass(command, env);
      if (attempt.code === ExitCode.TryAgain) throw new Error(`${command}: ${attempt.stderr}`);
      return attempt;
    }, soon);
    // `why` exits with 1 if it shows a problem, but prints no error then.
    const error = code === 0 ? '' : stderr;
    expect(error, `check 16: \`${command}\`, as suggested by \`${line}\`, works`).toBe('');
  }
  const suggestion = suggestions.find(({ isReadOnly }) => !isReadOnly);
  if (suggestion !== undefined) world.advice.push({ suggestion, line, stdin });
  return result;
}

/** For commands whose advice is out of date by the end of the step. */
export const withoutAdvice = (world: World): World => ({ ...world, advice: [] });

export const applyLine = 'apply -f - --timeout 180s';

export const toDocument = ({ name }: World, file: File) =>
  JSON.stringify({ deployment: name, ...toSpec(file, name) });

const apply = (world: World, file: File) => windlass(world, applyLine, toDocument(world, file));

export async function callApi({ url }: World, path: string, body?: object, method = 'PATCH') {
  const headers = { 'x-user-id': 'ada', 'content-type': 'application/json' };
  const write = body && { method, body: JSON.stringify(body) };
  return JSON.parse(
    await (await fetch(`${url}/api/v1/deployments/${path}`, { headers, ...write })).text(),
  );
}

export const readReported = (world: World, path = '') =>
  callApi(world, `${world.name}.${world.namespace}${path}`);

/** Check 1. @param names all by default */
export async function expectFacts(
  world: World,
  file: File,
  names?: readonly Fact[],
  check = '1: the cluster has what was requested',
) {
  // Accounts and volume claims are never deleted.
  const expected = Object.entries(toFacts(file, world.name)).filter(
    ([name, value]) =>
      (names?.some((each) => each === name) ?? true) &&
      (value || !/^(?:createServiceAccount|hasVolumeClaim)$/.test(name)),
  );
  const facts: Record<string, unknown> = await readFacts(world);
  const found = expected.map(([name]) => [name, facts[name]]);
  expect(Object.fromEntries(found), `check ${check}`).toEqual(Object.fromEntries(expected));
}

/** Check 3. */
export async function expectNoWrites(world: World, file: File) {
  world.admission.writes = [];
  const { stdout, stderr } = await apply(withoutAdvice(world), file);
  expect(
    [stdout + stderr, world.admission.writes],
    'check 3: a second apply writes nothing',
  ).toEqual([expect.stringContaining(' unchanged: '), []]);
}

const otherObjects = [
  'files',
  'service',
  'ingress',
  'autoscale',
  'disruptionBudget',
  'jobs',
  'createServiceAccount',
  'hasVolumeClaim',
] as const;

/** Check 5. */
async function expectTrueHealth({ file, isDamaged }: Model, world: World) {
  if (file === null) return;
  const { health, healthMessage } = await readReported(world);
  const accepted = isDamaged ? /^(?!Progressing)/ : /^(?:Healthy|Stopped)/;
  expect(`${health}: ${healthMessage}`, 'check 5: no false alarm').toMatch(accepted);
  if (health === 'Healthy')
    await expectFacts(world, file, otherObjects, '5: healthy means healthy');
}
