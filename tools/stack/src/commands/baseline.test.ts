import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { makeStackFolder, stackFolder } from '../state/folder.ts';
import { checkBaseline } from './baseline.ts';

it('only accepts data that was created with the current baseline', () => {
  const root = mkdtempSync(join(tmpdir(), 'baseline-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = stackFolder('a', root);
  makeStackFolder(folder);
  checkBaseline(folder);
  mkdirSync(join(folder.data, 'postgres'));
  checkBaseline(folder);
  appendFileSync(join(folder.path, 'baseline.sql'), '-- edited');
  expect(() => checkBaseline(folder)).toThrow('`make clean STACK=a`');
  rmSync(join(folder.path, 'baseline.sql'));
  expect(() => checkBaseline(folder)).toThrow('`make clean STACK=a`');
});
