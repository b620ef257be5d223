/** Sends a burst of creations. */
import { buildCreateRequest } from './create-call.ts';
import { httpLoad } from './http-load.ts';

const inFlight = 64;

/**
 * Resolves when `<prefix>-0` to `<prefix>-<count - 1>` are accepted.
 *
 * @throws Error if one of them isn't
 */
export async function acceptBurst(url: string, prefix: string, count: number): Promise<void> {
  const { statuses } = await httpLoad(url, count, inFlight, (index) =>
    buildCreateRequest(`${prefix}-${index}`),
  );
  if (statuses['202'] !== count)
    throw new Error(
      `not all requests were accepted; responses by status: ${JSON.stringify(statuses)}`,
    );
}
