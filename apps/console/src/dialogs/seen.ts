import { bodyOf } from '@windlass/api-client';
import { required } from '@windlass/base';
import { useState } from 'react';
import { useOnce } from '../data/poll.ts';

export async function readBodyAndEtag<Body>(call: Parameters<typeof bodyOf<Body>>[0]) {
  const body = await bodyOf(call);
  return { body, etag: required((await call).response.headers.get('etag'), 'an ETag') };
}

/**
 * Reads a thing when its dialog opens. No poll touches it, so `If-Match` has the version whose
 * consequences the user has seen. After `readAgain`, `data` is empty until the new answer is there.
 */
export function useSeen<Data>(
  key: readonly unknown[],
  read: (signal: AbortSignal) => Promise<Data>,
) {
  const [round, setRound] = useState(0);
  return { ...useOnce([...key, round], read), readAgain: () => setRound(round + 1) };
}
