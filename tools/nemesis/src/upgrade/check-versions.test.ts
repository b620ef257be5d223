import { required } from '@windlass/base';
import { expect, it } from 'vitest';
import { checkVersions, type Observed } from './check-versions.ts';
import { planSteps } from './plan.ts';

const versions = {
  old: { folder: '/code-old', migrations: ['1_first'] },
  new: { folder: '/code', migrations: ['1_first', '2_second'] },
};
const step = required(
  planSteps().find(({ name }) => name === 'new api'),
  'the step',
);
const [oldFile, newFile] = ['/code-old/main.ts', '/code/main.ts'];

function wrong(api: string[], worker: string[], migrations = versions.new.migrations) {
  const modules: Observed['modules'] = new Map([
    ['api', api],
    ['worker', worker],
  ]);
  return checkVersions(step, versions, { migrations, modules }).map(({ subject }) => subject);
}

it('accepts the versions that the step expects', () => {
  expect(wrong([newFile], [oldFile])).toEqual([]);
});

it('finds a process that loaded code of the other version, or no code at all', () => {
  expect(wrong([oldFile], [oldFile])).toEqual(['api']);
  expect(wrong([newFile], [oldFile, '/code/node_modules/pg/index.js'])).toEqual(['worker']);
  expect(wrong([], [oldFile])).toEqual(['api']);
});

it('finds tables of the other version', () => {
  expect(wrong([newFile], [oldFile], versions.old.migrations)).toEqual(['tables']);
});
