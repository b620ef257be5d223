import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownIdentity } from '@windlass/testkit';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { removeHold, writeHold } from '../state/holds.ts';
import { partNames } from '../state/plan.ts';
import { findHold, usedApps } from './find-hold.ts';

let holds: string;
beforeEach(() => {
  holds = mkdtempSync(join(tmpdir(), 'holds-'));
});
afterEach(() => rmSync(holds, { recursive: true }));

const apps = ['app', 'app-2', ...partNames, 'lockmgr'];

/** What the supervisor may run, while these apps are running. */
function allowed(split: boolean, ...running: readonly string[]): readonly string[] {
  const statuses = apps.map((name) => ({
    name,
    process: running.includes(name) ? ownIdentity() : null,
  }));
  return apps.filter((name) => findHold(name, { split }, { holds, stack: 'b' }, statuses) === null);
}

it('runs the single pod, but separate processes while one of its apps runs in a terminal', () => {
  expect(allowed(false)).toEqual(['app', 'app-2', 'lockmgr']);
  writeHold(holds, 'worker', ownIdentity());
  expect(allowed(false)).toEqual(['api', 'watcher', 'reconciler', 'lockmgr']);
  writeHold(holds, 'watcher', ownIdentity());
  expect(allowed(false)).toEqual(['api', 'reconciler', 'lockmgr']);
  expect(apps.filter(usedApps({ split: false }, holds))).toEqual([...partNames, 'lockmgr']);
  for (const part of partNames) removeHold(holds, part);
  expect(allowed(false)).toEqual(['app', 'app-2', 'lockmgr']);
});

it('starts nothing before the processes that it replaces have exited', () => {
  expect(allowed(false, 'watcher')).toEqual(['lockmgr']);
  writeHold(holds, 'worker', ownIdentity());
  expect(allowed(false, 'app-2')).toEqual(['lockmgr']);
});

it('with SPLIT, skips only the apps that run in a terminal', () => {
  writeHold(holds, 'worker', ownIdentity());
  expect(allowed(true)).toEqual(['api', 'watcher', 'reconciler', 'lockmgr']);
});
