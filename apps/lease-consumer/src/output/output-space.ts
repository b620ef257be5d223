/**
 * Manages the space in the JetStream stream. If it fills up, records that all consumers have read
 * are deleted, and an error is logged before it is full. A full stream rejects records, and the
 * fleet stops reading.
 *
 * All workers do this, without a leader, because doing it twice does no harm.
 */
import type { Loop } from '@windlass/lifecycle';
import {
  type Bus,
  listConsumersBehind,
  purgeAcknowledged,
  readStreamSpace,
  type StreamSpace,
} from '@windlass/nats';
import type { Log, Metrics } from '@windlass/telemetry';
import { computeForecast, computeUsedRatio } from './output-forecast.ts';

/** Even at 30 MB/s, only a seventh of the default space fills up between two checks. */
const pollMs = 5_000;
/** Below this, records stay after they were read, so that they can be read again. */
const purgeRatio = 0.5;
/** Above this, an error is logged. By then, everything deletable has been deleted. */
const alarmRatio = 0.8;
/** An error is logged if an unread record has reached this fraction of the maximum age. */
const alarmAgeRatio = 0.8;
/** The rate of records is measured over this time. */
const rateMs = 60_000;

export type OutputSpaceDeps = {
  readonly bus: Bus;
  /** Name of the JetStream stream. */
  readonly stream: string;
  /** Older records are deleted, read or not. */
  readonly maxAgeMs: number;
  readonly log: Log;
  readonly metrics: Metrics;
  /** Called after each check, with a number from 0 to 1. */
  readonly onUsed: (ratio: number) => void;
};

export function createOutputSpaceLoop(deps: OutputSpaceDeps): Loop {
  const { log, metrics, stream } = deps;
  const bytes = metrics.gauge('stream_output_bytes', 'Size of the JetStream stream, in bytes.');
  const bytesMax = metrics.gauge(
    'stream_output_bytes_max',
    'Maximum size of the JetStream stream, in bytes; 0: no limit.',
  );
  const logForecast = createForecastLogger(deps);
  const logExpiry = createExpiryLogger(deps);
  let isFilling = false;
  const run = async () => {
    const space = await purgeAndMeasure(deps);
    if (space === null) return false;
    bytes.set(space.bytes);
    bytesMax.set(space.bytesMax ?? 0);
    logForecast(space);
    const usedRatio = computeUsedRatio(space);
    deps.onUsed(usedRatio);
    const used = { stream, used_percent: Math.round(100 * usedRatio) };
    if (!isFilling && usedRatio >= alarmRatio) {
      log.error('output_filling', { ...used, hint: suggestFix(space) });
    } else if (isFilling && usedRatio < alarmRatio) log.info('output_has_room', used);
    isFilling = usedRatio >= alarmRatio;
    await logExpiry();
    return true;
  };
  return { name: 'output space', intervalMs: pollMs, run };
}

/** Frees space if needed, and returns the resulting state; null: no response from NATS. */
async function purgeAndMeasure({ bus, log, stream }: OutputSpaceDeps): Promise<StreamSpace | null> {
  const before = await readStreamSpace(bus, stream);
  if (!before.ok) return null;
  if (computeUsedRatio(before.value) < purgeRatio) return before.value;
  const purged = await purgeAcknowledged(bus, stream);
  if (!purged.ok) log.warn('output_not_purged', { stream, reason: purged.error.message });
  if (!purged.ok || purged.value === 0) return before.value;
  log.debug('output_purged', { stream, messages: purged.value });
  const after = await readStreamSpace(bus, stream);
  return after.ok ? after.value : null;
}

/** JetStream deletes old records silently. Logs each change of the consumers that this threatens. */
function createExpiryLogger({ bus, log, maxAgeMs, stream }: OutputSpaceDeps): () => Promise<void> {
  let logged = '';
  return async () => {
    const behind = await listConsumersBehind(bus, stream, Date.now() - alarmAgeRatio * maxAgeMs);
    if (!behind.ok || behind.value.join(' ') === logged) return;
    logged = behind.value.join(' ');
    const hint =
      'Unread records will be deleted. Fix these consumers, or increase OUTPUT_MAX_AGE_MS.';
    if (logged !== '') log.error('output_expiring', { stream, consumers: logged, hint });
  };
}

/** Logs once how long the space lasts, after the first minute with records. */
function createForecastLogger({
  log,
  maxAgeMs,
  stream,
}: OutputSpaceDeps): (space: StreamSpace) => void {
  let first: { readonly space: StreamSpace; readonly atMs: number } | null = null;
  let isLogged = false;
  return (space) => {
    first ??= { space, atMs: performance.now() };
    const passedMs = performance.now() - first.atMs;
    if (isLogged || passedMs < rateMs) return;
    const forecast = computeForecast(first.space, space, passedMs, maxAgeMs);
    if (forecast === null) return;
    isLogged = true;
    log[forecast.isTooSmall ? 'warn' : 'info']('output_space', {
      stream,
      bytes_max: space.bytesMax,
      bytes_per_second: Math.round(forecast.bytesPerSecond),
      lasts_hours: toHours(forecast.lastsMs),
      kept_hours: toHours(maxAgeMs),
      durable_consumers: space.durableConsumers,
      ...(forecast.isTooSmall ? { hint: suggestFix(space) } : {}),
    });
  };
}

function toHours(ms: number): number {
  return Math.round(ms / 360_000) / 10;
}

function suggestFix({ durableConsumers }: StreamSpace): string {
  return durableConsumers === 0
    ? 'Records are retained for OUTPUT_MAX_AGE_MS. Read them with a durable consumer, or increase OUTPUT_BYTES_MAX.'
    : 'A JetStream consumer is lagging or unused. Fix or delete it, or increase OUTPUT_BYTES_MAX.';
}
