import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { getLogFile, stackFolder } from '../state/folder.ts';
import { writeInto } from './folder-writes.ts';

const folder = stackFolder('test', mkdtempSync(join(tmpdir(), 'stack-writes-')));

it("continues if the disk is full, but doesn't hide other errors", () => {
  const failing = (code: string) => () => {
    throw Object.assign(new Error(code), { code });
  };
  expect(writeInto(folder, failing('ENOSPC'))).toBe(false);
  expect(writeInto(folder, failing('EDQUOT'))).toBe(false);
  expect(() => writeInto(folder, failing('EACCES'))).toThrow('EACCES');
});

it('creates a deleted folder again', () => {
  onTestFinished(() => rmSync(join(folder.path, '../..'), { recursive: true, force: true }));
  const file = getLogFile(folder, 'api');
  expect(writeInto(folder, () => writeFileSync(file, 'line'))).toBe(true);
  expect(readFileSync(file, 'utf8')).toBe('line');
});
