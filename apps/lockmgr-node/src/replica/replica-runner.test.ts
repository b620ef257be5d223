import { eventually } from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { newMember } from '../testing/new-member.ts';

const nothing = { messages: [], persist: null, frames: [], ends: [], responses: [], events: [] };

it.each([0, 3])(
  'runs another turn when the replica requests it, after %i ms',
  async (nextTurnMs) => {
    const { replica, runner } = await newMember();
    // Disable ticks, which would also cause turns.
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const turns: number[] = [];
    vi.spyOn(replica, 'turn').mockImplementation((nowMs) => {
      turns.push(nowMs);
      return { ...nothing, notices: [], nextTurnMs: turns.length === 1 ? nextTurnMs : null };
    });
    runner.start(() => undefined);
    runner.wake();
    await eventually(() => expect(turns).toHaveLength(2));
    await runner.stop();
    expect((turns[1] ?? 0) - (turns[0] ?? 0)).toBeGreaterThan(nextTurnMs - 1);
  },
);
