/** The alerts for the teams' own deployments and databases, from /metrics/problems. */

/** Without `instance`, because all replicas report a problem. `namespace` is that of the resource. */
const byResource = (expr: string) =>
  `group by (cluster, region, job, kind, name, namespace, team) (${expr})`;
const byRelease = (expr: string) => `group by (cluster, region, namespace, job) (${expr})`;

/** Releases in which no replica can list the problems. After a day, they count as uninstalled. */
const unreadable = `${byRelease('last_over_time(windlass_problems[1d])')} unless ${byRelease('windlass_problems')}`;

const delays = { critical: '2m', warning: '10m' };

/** Instead of `for`, which would start again whenever a crashing pod runs for a while. */
function selectLasting(labels: string, delay: string): string {
  const problem = `windlass_problem{${labels}}`;
  return `${byResource(problem)} and ${byResource(`last_over_time(${problem}[15m] offset ${delay})`)}`;
}

/** `ALERTS` lacks an alert that starts in this evaluation, but has one that only keeps firing. */
const firingDatabases = `(${selectLasting('severity="critical",kind="database"', delays.critical)}) or ${byResource('ALERTS{alertname="WindlassResourceCritical",kind="database"}')}`;

/** The deployments that fail because of a database whose critical alert fires for the same team. */
const folded = byResource(
  `windlass_problem_cause and on (cluster, region, job, team, database) label_replace(${firingDatabases}, "database", "$1", "name", "(.*)")`,
);

function toAlert(name: `Windlass${string}`, severity: 'critical' | 'warning') {
  const lasts = selectLasting(`severity="${severity}"`, delays[severity]);
  const firing = byResource(`ALERTS{alertname="${name}"}`);
  return {
    name,
    severity,
    // An outage of PostgreSQL or of the API must not resolve the alert.
    expr: `(${lasts} unless ${folded}) or (${firing} and on (cluster, region, job) (${unreadable}))`,
    for: '0s',
    keepFiringFor: '5m',
    summary: `The {{ $labels.kind }} {{ $labels.name }} ${severity === 'critical' ? 'has a critical problem' : 'needs attention'}.`,
    runbook: 'resource-problem',
    consolePath: '{{ $labels.kind }}s/{{ $labels.name }}',
  };
}

export const resourceAlerts = [
  toAlert('WindlassResourceCritical', 'critical'),
  toAlert('WindlassResourceWarning', 'warning'),
];
