/** Formats values with the same wording as the CLI. */
import type { Schemas } from '@windlass/api-client';

export type Tone = 'healthy' | 'progress' | 'warning' | 'critical' | 'quiet';

const states: readonly (readonly [Tone, readonly string[]])[] = [
  [
    'critical',
    ['critical', 'degraded', 'unhealthy', 'missing', 'failed', 'deadline', 'lost', 'crashed'],
  ],
  ['critical', ['expired', 'not-yet-valid', 'wrong-host']],
  ['warning', ['warning', 'unknown', 'behind', 'silent', 'unable', 'overdue', 'expiring']],
  ['warning', ['change-failed']],
  ['progress', ['progressing', 'provisioning', 'pending', 'releasing', 'running', 'deleting']],
  ['healthy', ['healthy', 'ready', 'succeeded', 'done', 'ok', 'valid']],
];

/** Idle and unlisted states are quiet. */
export function getTone(state: string): Tone {
  return states.find(([, names]) => names.includes(state.toLowerCase()))?.[0] ?? 'quiet';
}

export function formatValue(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** Such as `resize: cpu 2, memory 4Gi`. */
export function formatOperation({ type, change }: Schemas['DatabaseOperation']): string {
  const fields = Object.entries(change).map(([field, value]) => `${field} ${formatValue(value)}`);
  return type === 'create' || fields.length === 0 ? type : `${type}: ${fields.join(', ')}`;
}

export function getDatabaseState({ status, healthStatus }: Schemas['Database']): string {
  return status === 'present' ? healthStatus : status;
}

/** As in a browser's address bar, such as `shop.example.com`. */
export function formatUrl(url: string): string {
  return url.replace(/^https:\/\//, '').replace(/\/$/, '');
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

const two = (number: number) => String(number).padStart(2, '0');

/** Local time, such as `03:12`. Includes the date, unless it is the same day as `now`. */
export function formatClock(time: Date, now: Date | null, withSeconds = false): string {
  const parts = [time.getHours(), time.getMinutes(), ...(withSeconds ? [time.getSeconds()] : [])];
  const clock = parts.map(two).join(':');
  if (time.toDateString() === now?.toDateString()) return clock;
  return `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())} ${clock}`;
}

/** Such as `2026-12-27 09:30:00`. Backups and restores use UTC, as their schedules do. */
export function formatUtc(at: string): string {
  return new Date(at).toISOString().slice(0, 19).replace('T', ' ');
}

export const engineNames = { postgres: 'PostgreSQL', mysql: 'MySQL', redis: 'Redis' };

export function formatEngine({ engine, spec }: Schemas['Database']): string {
  return `${engineNames[engine]} ${spec.version ?? ''}`.trim();
}
