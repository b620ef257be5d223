import { bodyOf } from '@windlass/api-client';
import { required } from '@windlass/base';
import { useState } from 'react';
import { type QueryResult, useOnce } from '../data/poll.ts';

export type BodyAndEtag<Body> = { readonly body: Body; readonly etag: string };

export async function readBodyAndEtag<Body>(
  call: Parameters<typeof bodyOf<Body>>[0],
): Promise<BodyAndEtag<Body>> {
  const body = await bodyOf(call);
  return { body, etag: required((await call).response.headers.get('etag'), 'an ETag') };
}

export type Seen<Data> = QueryResult<Data> & { readonly readAgain: () => void };

/**
 * Fetches a resource once, when its dialog opens, so that `If-Match` has the version that the user
 * previewed. After `readAgain`, `data` is empty until the new response arrives.
 */
export function useSeen<Data>(
  key: readonly unknown[],
  read: (signal: AbortSignal) => Promise<Data>,
): Seen<Data> {
  const [round, setRound] = useState(0);
  return { ...useOnce([...key, round], read), readAgain: () => setRound(round + 1) };
}
