/** Runs the generated rules through the incidents of ../testing/incidents.ts, with promtool. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isMissing, run, temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { repositoryDir } from '../testing/charts.ts';
import { type Incident, incidents } from '../testing/incidents.ts';
import {
  buildSeries,
  endSeconds,
  type Faults,
  lasting,
  problem,
  problemCause,
  scrapeSeconds,
  startSeconds,
} from '../testing/time-series.ts';
import { graphs } from './graphs.ts';

const lacksPromtool = isMissing('prometheus');
const rulesFile = join(repositoryDir, 'deploy/observability/rules.yaml');
const interval = `${scrapeSeconds}s`;
/** All incidents take up to a minute of CPU time, and promtool shares the cores with other tests. */
const runDeadlineMs = 400_000;

const folder = temporaryFolder();
beforeEach(({ skip }) => skip(lacksPromtool));
afterAll(folder.remove);

/** The output of promtool if it fails; otherwise empty. */
async function runPromtool(command: readonly string[], content: object): Promise<string> {
  const file = join(folder.path, 'input.yaml');
  writeFileSync(file, JSON.stringify(content));
  const { exitCode, stdout, stderr } = await run('promtool', [...command, file], {
    deadlineMs: runDeadlineMs,
  });
  return exitCode === 0 ? '' : `exit code ${exitCode}\n${stdout}${stderr}`;
}

function runRuleTests(tests: readonly object[]): Promise<string> {
  const content = { rule_files: [rulesFile], evaluation_interval: interval, tests };
  return runPromtool(['test', 'rules'], content);
}

/** Compares when each alert first fired, so any other alert fails it, in either region. */
function toRuleTest({ what, faults, fires }: Incident): object {
  const firing = `timestamp(ALERTS{alertstate="firing"})[${endSeconds}s:${interval}]`;
  return {
    name: what,
    interval,
    input_series: buildSeries(faults),
    promql_expr_test: [
      {
        expr: `min by (alertname, cluster) (min_over_time(${firing})) - ${startSeconds}`,
        eval_time: `${endSeconds}s`,
        exp_samples: Object.entries(fires).map(([name, value]) => ({
          labels: `{alertname="${name}", cluster="east"}`,
          value,
        })),
      },
    ],
  };
}

it('each incident fires its alerts at the right time, and no others', {
  timeout: runDeadlineMs,
}, async () => {
  expect(await runRuleTests(incidents.map(toRuleTest))).toBe('');
});

it('an alert has a summary, the labels of its release, and a runbook', async () => {
  const expectedAlert = (alertname: string, labels: object, summary: string, runbook: string) => ({
    alertname,
    eval_time: `${endSeconds}s`,
    exp_alerts: [
      {
        exp_labels: labels,
        exp_annotations: {
          summary,
          runbook_url: `https://windlass.example.com/runbooks/${runbook}`,
        },
      },
    ],
  });
  const lag = expectedAlert(
    'WindlassChangesNotApplied',
    { severity: 'critical', cluster: 'east', namespace: 'windlass', job: 'api' },
    'An accepted change has waited for a worker for 2m 30s.',
    'changes-not-applied',
  );
  const notScraped = expectedAlert(
    'WindlassNotScraped',
    { severity: 'warning' },
    'Prometheus has no Windlass metrics, so no other alert can fire.',
    'process-down',
  );
  const unread = expectedAlert(
    'WindlassStreamShardsUnread',
    { severity: 'critical', cluster: 'east', namespace: 'windlass', job: 'consumer' },
    '60 shard(s) are not being read, because all workers are at their lease limit. Their records will be lost after the retention period. The stream needs 4 running workers.',
    'stream-overflow',
  );
  const crowded = buildSeries({
    'consumer windlass_stream_leases_unread': 60,
    'consumer windlass_stream_recommended_replicas': 4,
  });
  const series = buildSeries({ 'api windlass_changes_stalled_seconds{kind="revision"}': 150 });
  const stalledLoops = expectedAlert(
    'WindlassLoopStalled',
    { severity: 'warning', cluster: 'east', namespace: 'windlass', job: 'worker' },
    '2 periodic loop(s) of worker hang or keep failing.',
    'loop-stalled',
  );
  const outage = buildSeries({
    'worker windlass_loop_overdue_seconds{loop="drift"}': 700,
    'worker windlass_loop_overdue_seconds{loop="teams"}': 700,
  });
  const stuckCleanup = expectedAlert(
    'WindlassCleanupStuck',
    { severity: 'warning', cluster: 'east', namespace: 'windlass', job: 'api', kind: 'preview' },
    'The cleanup of a preview has not finished after 2h 30m 0s.',
    'cleanup-stuck',
  );
  const closing = buildSeries({ 'api windlass_cleanup_pending_seconds{kind="preview"}': 9_000 });
  const tests = [
    { interval, input_series: closing, alert_rule_test: [stuckCleanup] },
    { interval, input_series: outage, alert_rule_test: [stalledLoops] },
    { interval, input_series: series, alert_rule_test: [lag] },
    { interval, input_series: crowded, alert_rule_test: [unread] },
    { interval, input_series: [], alert_rule_test: [notScraped] },
  ];
  expect(await runRuleTests(tests)).toBe('');
});

it('a resource has one alert with a link, which only resolves once it is known to be fine', async () => {
  const resource = { kind: 'deployment', name: 'web.shop', namespace: 'shop', team: 'sales' };
  const alert = {
    exp_labels: { ...resource, severity: 'critical', cluster: 'east', job: 'api' },
    exp_annotations: {
      summary: 'The deployment web.shop has a critical problem.',
      runbook_url: 'https://windlass.example.com/runbooks/resource-problem',
      console_url: 'https://windlass.example.com/console/deployments/web.shop',
    },
  };
  const withOutage = (processes: string, resolvedSeconds: number) => ({
    name: `scrapes of ${processes} fail`,
    interval,
    input_series: buildSeries({
      [`api ${problem('critical')}`]: lasting(180, 1),
      [`${processes} windlass_problems`]: (seconds) => (seconds >= 180 && seconds < 840 ? null : 0),
    }),
    alert_rule_test: [150, resolvedSeconds - scrapeSeconds, resolvedSeconds].map((seconds) => ({
      alertname: 'WindlassResourceCritical',
      eval_time: `${startSeconds + seconds}s`,
      exp_alerts: seconds < resolvedSeconds ? [alert] : [],
    })),
  });
  const tests = [withOutage('api-0', 180 + 300), withOutage('api', 840 + 300)];
  expect(await runRuleTests(tests)).toBe('');
});

it("a deployment's alert is only folded while its database's critical alert fires", async () => {
  const firing = `timestamp(ALERTS{kind="deployment"})[${endSeconds}s:${interval}]`;
  const toTest = (name: string, faults: Faults, firesAtSeconds: number | null) => ({
    name,
    interval,
    input_series: buildSeries({
      [`api ${problem('critical')}`]: 1,
      [`api ${problemCause}`]: 1,
      ...faults,
    }),
    promql_expr_test: [
      {
        expr: `min(min_over_time(${firing})) - ${startSeconds}`,
        eval_time: `${endSeconds}s`,
        exp_samples: firesAtSeconds === null ? [] : [{ labels: '{}', value: firesAtSeconds }],
      },
    ],
  });
  const outage = `api ${problem('critical', 'database')}`;
  const tests = [
    toTest('the database is down', { [outage]: 1 }, null),
    toTest('it is not the cause', { [outage]: 1, [`api ${problemCause}`]: null }, 120),
    toTest('it is halted, with a warning', { [`api ${problem('warning', 'database')}`]: 1 }, 120),
    toTest('its outage is too short for an alert', { [outage]: lasting(90, 1) }, 120),
    toTest('its alert resolves', { [outage]: lasting(180, 1) }, 180 + 300 + scrapeSeconds),
  ];
  expect(await runRuleTests(tests)).toBe('');
});

it("the dashboard's queries are valid", async () => {
  const queries = Object.values(graphs).flatMap((row) =>
    row.flatMap(({ lines }) => Object.values(lines)),
  );
  const rules = queries.map((query, index) => ({
    record: `query_${index}`,
    expr: query.replaceAll('$__rate_interval', '2m'),
  }));
  expect(await runPromtool(['check', 'rules'], { groups: [{ name: 'dashboard', rules }] })).toBe(
    '',
  );
});
