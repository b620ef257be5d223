import { type ApiClient, bodyOf, type Schemas } from '@windlass/api-client';
import { nullIfMissing } from './errors.ts';

/** Null if the resource doesn't exist. */
export async function readDiagnosis(
  api: ApiClient,
  kind: 'deployment' | 'database',
  name: string,
  signal: AbortSignal,
): Promise<Schemas['Diagnosis'] | null> {
  const call = api.GET('/api/v1/why/{name}', { params: { path: { name } }, signal });
  const list = await nullIfMissing(bodyOf(call));
  return list?.items.find((each) => each.kind === kind) ?? null;
}
