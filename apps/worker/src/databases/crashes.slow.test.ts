/** Disturbs each operation at each of its writes. See docs/internals/crash-tests.md. */
import { assert, required } from '@windlass/base';
import { getDriver, OperationType, Operator, operationRules } from '@windlass/database-model';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { bugs } from '../testing/crashes/databases/bugs.ts';
import { createModelSurroundings } from '../testing/crashes/databases/model-surroundings.ts';
import { scripts } from '../testing/crashes/databases/scripts.ts';
import { type Script, setUpWorld } from '../testing/crashes/databases/world.ts';
import { explore, isSelected, type Report, summarize } from '../testing/crashes/explore.ts';
import { openVirtualTime, type VirtualTime } from '../testing/crashes/virtual-time.ts';

const options = {
  testFile: 'databases/crashes.slow',
  sampleEvery: { kubernetes: 5, postgres: 37 },
};

let time: VirtualTime;
const reports: Report[] = [];
beforeAll(async () => {
  time = await openVirtualTime();
});
afterAll(async () => {
  await time.close();
  process.stdout.write(`${summarize(reports)}\n`);
});

function getScript(name: string): Script {
  return required(
    scripts.find((script) => script.name === name),
    name,
  );
}

function toScenario(script: Script) {
  const setUp = async () =>
    setUpWorld(await createModelSurroundings(time, script.operator), script);
  return { name: script.name, setUp };
}

/** Whether the operator has the fields that the operation changes, or the login that it rotates. */
function isSupported(operator: Operator, type: OperationType): boolean {
  const { unsupportedFields, readOnlyLogin } = getDriver('postgres', operator);
  if (type === OperationType.RotateReadOnlyCredentials) return readOnlyLogin !== null;
  const { fields } = operationRules[type];
  return fields.length === 0 || fields.some((field) => !unsupportedFields.includes(field));
}

it.for(Object.values(Operator))('has a scenario for each type of operation on %s', (operator) => {
  const own = scripts.filter((script) => script.operator === operator);
  const supported = Object.values(OperationType).filter((type) => isSupported(operator, type));
  expect(new Set(own.map(({ operation }) => operation.type))).toEqual(new Set(supported));
});

for (const script of scripts.filter(isSelected)) {
  it(`${script.name} survives a fault at each write`, async () => {
    const report = await explore(toScenario(script), options);
    reports.push(report);
    assert(report.failures.length === 0, report.failures.join('\n\n'));
  });
}

/** These runs have found faults that only the executor and the store can show. The sample may miss them. */
const regressions = [
  { name: 'cloudnative-pg:add-login', fault: 'pause-longer' },
  { name: 'cloudnative-pg:restore-damaged-archive', fault: 'pause' },
  { name: 'cloudnative-pg:rotate-credentials', fault: 'die-after' },
  { name: 'cloudnative-pg:undo-missing-extension', fault: 'die-after' },
];

it.for(regressions.filter(isSelected))('$name survives $fault', async ({ name, fault }) => {
  const selection = `${name}/*/${fault}`;
  const { failures } = await explore(toScenario(getScript(name)), { ...options, selection });
  expect(failures.join('\n\n')).toBe('');
});

it.for(bugs.filter(isSelected))('finds the bug: $description', async (bug) => {
  const scenario = toScenario({ ...getScript(bug.name), addBug: bug.add });
  const { failures } = await explore(scenario, {
    ...options,
    selection: `${bug.name}/*/${bug.fault}`,
  });
  expect(failures.join()).toContain(bug.symptom);
  // A scenario that already fails without a fault would prove nothing.
  expect(failures.join()).toContain(`/${bug.fault} `);
});
