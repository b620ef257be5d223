/** What both sides of `files` install: as a file for Windlass, and as templates for Helm. */
import { buildDeployment, readinessProbe } from '../parts/helm-chart.ts';

/** `size` Deployments with one pod and one Service each. */
export type Release = {
  readonly name: string;
  readonly size: number;
  /** The tag of all images. */
  readonly tag: string;
};

type Component = { readonly name: string; readonly image: string };

const { port } = readinessProbe.httpGet;

export function listComponents({ name, size, tag }: Release): readonly Component[] {
  return Array.from({ length: size }, (_, index) => ({
    name: `${name}-${index}`,
    image: `shop/service-${index}:${tag}`,
  }));
}

export function formatFile(release: Release): string {
  const documents = listComponents(release).map(({ name, image }) => [
    `deployment: ${name}`,
    `image: ${image}`,
    `readinessProbe: ${JSON.stringify(readinessProbe)}`,
    `service: { ports: [{ port: ${port} }] }`,
  ]);
  return documents.map((lines) => `${lines.join('\n')}\n`).join('---\n');
}

/** The objects that Windlass creates from the file, with its defaults. */
export function formatTemplates(size: number): readonly string[] {
  const components = listComponents({
    name: '{{ .Release.Name }}',
    size,
    tag: '{{ .Values.tag }}',
  });
  const objects = components.flatMap(({ name, image }) => {
    const lifecycle = { preStop: { sleep: { seconds: 5 } } };
    const container = { name, image, readinessProbe, lifecycle };
    const pod = { containers: [container], enableServiceLinks: false };
    return [buildDeployment(name, pod), buildService(name)];
  });
  return objects.map((object) => JSON.stringify(object));
}

function buildService(name: string): object {
  const spec = { selector: { app: name }, ports: [{ port }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec };
}
