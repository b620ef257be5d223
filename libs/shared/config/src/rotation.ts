/**
 * Keeps the secrets that come from files up to date, in the settings object itself. So read a
 * secret from that object each time you need it. A copy, even one made with `...`, goes stale.
 */
import type { SecretFile } from './parse.ts';

/** Polling is cheap. A file watch would miss updates, because Kubernetes swaps a symlink. */
const rereadIntervalMs = 1_000;

type Settings = Readonly<Record<string, unknown>>;
type Log = Record<'info' | 'error', (event: string, fields: Settings) => void>;

/** `loadSettings` records here where the secrets of its result came from. */
export const secretFiles = new WeakMap<Settings, ReadonlyMap<string, SecretFile>>();

/**
 * If a file is missing, empty or invalid, its last good value stays. `bootApp` calls this.
 *
 * @param settings from `loadSettings`
 * @returns a function that stops it
 */
export function followSecretFiles(settings: Settings, log: Log): () => void {
  const problems = new Map<string, string>();
  const timer = setInterval(() => {
    for (const [setting, { key, read }] of secretFiles.get(settings) ?? []) {
      const outcome = read(settings);
      if (outcome.ok) {
        const hadProblem = problems.delete(setting);
        if (outcome.value === settings[key] && !hadProblem) continue;
        Object.assign(settings, { [key]: outcome.value });
        log.info('secret_reloaded', { setting });
      } else {
        const reason = `${outcome.error.env} ${outcome.error.message}`;
        if (problems.get(setting) === reason) continue;
        problems.set(setting, reason);
        log.error('secret_not_reloaded', { setting, reason, hint: 'the old value stays in use' });
      }
    }
  }, rereadIntervalMs).unref();
  return () => clearInterval(timer);
}

/** Like `{ ...settings, ...changes }`, but its secrets stay up to date. */
export function overrideSettings<Given extends Settings>(
  settings: Given,
  changes: Partial<Given>,
): Given {
  return new Proxy(settings, {
    get: (_, key) => Reflect.get(key in changes ? changes : settings, key),
  });
}
