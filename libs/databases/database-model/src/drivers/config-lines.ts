/**
 * Writes a parameter as a line of an engine's configuration file. The engine must read exactly the
 * value that the user has sent. The API has already rejected line breaks.
 */

export function formatPostgresLine(name: string, value: string): string {
  return `${name} = '${value.replaceAll(/['\\]/g, '$&$&')}'`;
}

export function formatMySqlLine(name: string, value: string): string {
  return `${name} = ${quote(value)}`;
}

/** For these parameters, Redis reads each word as an argument. All others take exactly one. */
const redisLists: ReadonlySet<string> = new Set([
  'bind',
  'client-output-buffer-limit',
  'latency-tracking-info-percentiles',
  'loadmodule',
  'oom-score-adj-values',
  'rename-command',
  'replicaof',
  'save',
  'shutdown-on-sigint',
  'shutdown-on-sigterm',
  'slaveof',
  'user',
]);

export function formatRedisLine(name: string, value: string): string {
  const words = redisLists.has(name.toLowerCase()) ? value.match(wordPattern) : null;
  return [name, ...(words ?? [value]).map(quote)].join(' ');
}

const quoted = String.raw`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*(?<!\\)'`;
const wordPattern = new RegExp(`(?:${quoted})(?= |$)|[^ ]+`, 'g');
const readablePattern = new RegExp(String.raw`^(?:${quoted}|[^ "'\\#]+)$`);

/**
 * For MySQL and Redis. A value in quotes stays as it is: their manuals show values like this, and
 * stored specs have them.
 */
function quote(value: string): string {
  return readablePattern.test(value) ? value : `"${value.replaceAll(/["\\]/g, '\\$&')}"`;
}
