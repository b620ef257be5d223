import { describe, expect, it } from 'vitest';
import { computeForecast } from './output-forecast.ts';

const weekMs = 7 * 86_400_000;
const gibibyte = 1_073_741_824;
/** The state after a minute at 1.8 KB/s. */
const now = { bytes: 2_160_000, messages: 2_000, lastSequence: 2_000, bytesMax: gibibyte };

describe('the forecast of the output’s space', () => {
  it('predicts that 1.8 KB/s fills the default in a week without a durable consumer', () => {
    const space = { ...now, durableConsumers: 0 };
    const forecast = computeForecast({ lastSequence: 1_900 }, space, 60_000, weekMs);
    expect(forecast).toMatchObject({ bytesPerSecond: 1_800, isTooSmall: true });
    expect((forecast?.lastsMs ?? 0) / weekMs).toBeCloseTo(0.986, 2);
  });

  it('reports no problem with a durable consumer, which frees space', () => {
    const space = { ...now, durableConsumers: 1 };
    const forecast = computeForecast({ lastSequence: 1_900 }, space, 60_000, weekMs);
    expect(forecast).toMatchObject({ isTooSmall: false });
  });

  it('makes no forecast until records have arrived', () => {
    const space = { ...now, durableConsumers: 0 };
    expect(computeForecast({ lastSequence: 2_000 }, space, 60_000, weekMs)).toBeNull();
  });
});
