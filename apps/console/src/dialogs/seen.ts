import { bodyOf } from '@windlass/api-client';
import { required } from '@windlass/base';
import { useState } from 'react';
import { useOnce } from '../data/poll.ts';

/**
 * Reads a thing when its dialog opens. No poll touches it, so `If-Match` has the version whose
 * consequences the user has seen. After `readAgain`, `data` is empty until the new answer is there.
 */
export function useSeen<Body>(
  key: readonly unknown[],
  read: (signal: AbortSignal) => Parameters<typeof bodyOf<Body>>[0],
) {
  const [round, setRound] = useState(0);
  const answer = useOnce([...key, round], async (signal) => {
    const call = read(signal);
    const body = await bodyOf(call);
    return { body, etag: required((await call).response.headers.get('etag'), 'an ETag') };
  });
  return { ...answer, readAgain: () => setRound(round + 1) };
}
