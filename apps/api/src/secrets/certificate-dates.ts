/** Checks the dates of an uploaded certificate. */
import { toReferenced } from '@windlass/deployment-cluster';
import { judgeCertificate, type Warning } from '@windlass/deployment-model';
import { WindlassError } from '@windlass/errors';
import type { Secret } from '@windlass/kube-model';

/**
 * Windlass keeps no copy of the old certificate, so this mistake couldn't be undone.
 *
 * @param changes values in base64; null removes a key
 * @throws WindlassError `conflict` if a certificate that works would be replaced by one that doesn't
 */
export function rejectWorseCertificate(
  live: Secret | null,
  changes: Readonly<Record<string, string | null>>,
  nowMs: number,
): void {
  if (live === null || judgeSecret(live, nowMs).severity === 'critical') return;
  const entries = Object.entries({ ...live.data, ...changes });
  const data = Object.fromEntries(entries.map(([key, value]) => [key, value ?? '']));
  const { state, problem } = judgeSecret({ ...live, data }, nowMs);
  if (state !== 'expired' && state !== 'not-yet-valid') return;
  const detail = `The secret keeps its valid certificate, because the new tls.crt would cause this problem: ${problem}. Upload one that is valid now.`;
  throw new WindlassError('conflict', detail);
}

/** Empty if the Secret has no certificate, or one that stays valid for a while. */
export function warnAboutCertificate(secret: Secret, nowMs: number): Warning[] {
  const { state, problem } = judgeSecret(secret, nowMs);
  if (state === 'missing' || problem === null) return [];
  return [
    {
      code: 'certificate-invalid',
      field: 'values.tls.crt',
      parameters: { state },
      message: `${problem}.`,
    },
  ];
}

function judgeSecret(secret: Secret, nowMs: number) {
  const use = { secretName: secret.metadata.name ?? '', hosts: [], request: null };
  return judgeCertificate({ ...use, secret: toReferenced(secret) }, nowMs);
}
