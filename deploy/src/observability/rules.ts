/** The alerts in the formats of Prometheus and of its operator. */
import { type Alert, alerts, areas } from './alerts.ts';

/** Users replace it with the address of their API. */
export const placeholderUrl = 'https://windlass.example.com';

export const ruleFile = {
  groups: areas.map((area) => ({
    name: area === 'windlass' ? area : `windlass-${area}`,
    rules: alerts[area].map(toRule),
  })),
};

export const prometheusRule = {
  apiVersion: 'monitoring.coreos.com/v1',
  kind: 'PrometheusRule',
  metadata: { name: 'windlass', labels: { 'app.kubernetes.io/part-of': 'windlass' } },
  spec: ruleFile,
};

function toRule(alert: Alert) {
  const { name, expr, keepFiringFor, severity, summary, runbook, consolePath } = alert;
  return {
    alert: name,
    expr,
    for: alert.for,
    ...(keepFiringFor === undefined ? {} : { keep_firing_for: keepFiringFor }),
    labels: { severity },
    annotations: {
      summary,
      runbook_url: `${placeholderUrl}/runbooks/${runbook}`,
      ...(consolePath && { console_url: `${placeholderUrl}/console/${consolePath}` }),
    },
  };
}
