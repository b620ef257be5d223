/** The alerts for the teams' own deployments and databases, from /metrics/problems. */

/** Without `instance`, because all replicas report a problem. `namespace` is that of the resource. */
const byResource = (expr: string) =>
  `group by (cluster, region, job, kind, name, namespace, team) (${expr})`;
const byRelease = (expr: string) => `group by (cluster, region, namespace, job) (${expr})`;

/** Releases in which no replica can list the problems. After a day, they count as uninstalled. */
const unreadable = `${byRelease('last_over_time(windlass_problems[1d])')} unless ${byRelease('windlass_problems')}`;

function toAlert(name: `Windlass${string}`, severity: 'critical' | 'warning', delay: string) {
  const problem = `windlass_problem{severity="${severity}"}`;
  // Instead of `for`, which would start again whenever a crashing pod runs for a while.
  const lasts = `${byResource(problem)} and ${byResource(`last_over_time(${problem}[15m] offset ${delay})`)}`;
  const firing = byResource(`ALERTS{alertname="${name}"}`);
  return {
    name,
    severity,
    // An outage of PostgreSQL or of the API must not resolve the alert.
    expr: `(${lasts}) or (${firing} and on (cluster, region, job) (${unreadable}))`,
    for: '0s',
    keepFiringFor: '5m',
    summary: `The {{ $labels.kind }} {{ $labels.name }} ${severity === 'critical' ? 'has a critical problem' : 'needs attention'}.`,
    runbook: 'resource-problem',
    consolePath: '{{ $labels.kind }}s/{{ $labels.name }}',
  };
}

export const resourceAlerts = [
  toAlert('WindlassResourceCritical', 'critical', '2m'),
  toAlert('WindlassResourceWarning', 'warning', '10m'),
];
