import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');

it('the pod schema is that of the pinned Kubernetes (npm run pod-schema -w tools/infra)', () => {
  const [, pinned] = /k8s\.io\/kubernetes (v\S+)/.exec(read('../go.mod')) ?? [];
  const schema = read('../../../libs/deployments/deployment-model/src/pod/gen/schema.ts');
  expect(/Kubernetes (v\S+)/.exec(schema)?.[1]).toBe(pinned);
});
