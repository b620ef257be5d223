/** The charts and manifests of the benchmarks that compare `windlass` with Helm. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Without a probe, Windlass would watch real pods for 5 s more than the others. */
export const readinessProbe = { httpGet: { path: '/', port: 8080 } };

/** Writes the chart below the folder, and returns its path. Each manifest is a template. */
export function writeChart(folder: string, manifests: readonly string[]): string {
  const chart = join(folder, 'chart');
  mkdirSync(join(chart, 'templates'), { recursive: true });
  writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: web\nversion: 1.0.0\n');
  for (const [index, manifest] of manifests.entries()) {
    writeFileSync(join(chart, `templates/${index}.yaml`), manifest);
  }
  return chart;
}

/** Its pods have the label `app`, with the name as its value. */
export function buildDeployment(name: string, pod: object): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: pod };
  const spec = { selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec };
}
