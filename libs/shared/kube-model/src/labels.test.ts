import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { userLabelValue as userLabelValueWith } from './labels.ts';

const userLabelValue = (userId: string) =>
  userLabelValueWith(userId, (text) => createHash('sha256').update(text).digest('hex'));

const labelValue = /^[A-Za-z0-9](?:[A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$/;

describe('userLabelValue', () => {
  it('keeps an id that is a label value', () => {
    for (const id of ['ada', 'a', 'ada.lovelace_1-x', 'A'.repeat(63)]) {
      expect(userLabelValue(id)).toBe(id);
    }
  });

  it('turns any other text into a label value', () => {
    const ids = ['', ' ', 'ada@example.com', '-a', 'a-', 'A'.repeat(64), 'Ünï', '../..', 'a\nb'];
    for (const id of ids) expect(userLabelValue(id)).toMatch(labelValue);
    expect(new Set(ids.map(userLabelValue)).size).toBe(ids.length);
  });

  it('never returns the same value for two users, even if an ID looks like a hash', () => {
    const hashed = userLabelValue('ada@example.com');
    expect(hashed).toMatch(/^sha256-[0-9a-f]{40}$/);
    expect(userLabelValue(hashed)).not.toBe(hashed);
  });
});
