import { describe, expect, it } from 'vitest';
import { createRecordedVersions } from './recorded-versions.ts';

describe('recorded versions', () => {
  it('cover the noted version and all older ones, but only of the same object', () => {
    const recorded = createRecordedVersions();
    recorded.note('default', 'web', '100');
    expect(recorded.covers('default', 'web', '99')).toBe(true);
    expect(recorded.covers('default', 'web', '100')).toBe(true);
    expect(recorded.covers('default', 'web', '101')).toBe(false);
    expect(recorded.covers('other', 'web', '1')).toBe(false);
  });

  it('keep the newest version, whatever the order in which versions are noted', () => {
    const recorded = createRecordedVersions();
    recorded.note('default', 'web', '1000');
    recorded.note('default', 'web', '999');
    expect(recorded.covers('default', 'web', '1000')).toBe(true);
  });

  it('remove the oldest entry above the limit', () => {
    const recorded = createRecordedVersions();
    recorded.note('default', 'first', '1');
    recorded.note('default', 'second', '1');
    recorded.note('default', 'first', '2');
    for (let index = 0; index < 9_999; index += 1) recorded.note('default', `web-${index}`, '1');
    expect(recorded.covers('default', 'second', '1')).toBe(false);
    expect(recorded.covers('default', 'first', '2')).toBe(true);
  });

  it('are forgotten after a minute, because a new cluster starts with low versions', () => {
    let nowMs = 0;
    const recorded = createRecordedVersions(() => nowMs);
    recorded.note('default', 'web', '1000');
    expect(recorded.covers('default', 'web', '5')).toBe(true);
    nowMs = 60_001;
    expect(recorded.covers('default', 'web', '5')).toBe(false);
    recorded.note('default', 'web', '5');
    expect(recorded.covers('default', 'web', '6')).toBe(false);
  });
});
