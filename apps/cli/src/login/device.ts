/** The login with a device code (RFC 8628). */
import { isPermanentRejection, pause } from '@windlass/base';
import * as oauth from 'oauth4webapi';
import { Failure } from '../failure.ts';
import type { Io } from '../io.ts';
import { getRequestOptions, type Parties } from './provider.ts';

/** The default interval of RFC 8628, and its increase after `slow_down`. */
const POLL_SECONDS = 5;
/** RFC 8628 requires slower polls during an outage, but the user is waiting. */
const BACKOFF_FACTOR_MAX = 4;
/** Codes last 5 to 30 minutes. A timer would overflow after 24 days. */
const LIFETIME_SECONDS_MAX = 86_400;

/** A proxy's page, half of a body, or an error status without an error of OAuth. */
const unreadableCodes: readonly unknown[] = [
  oauth.RESPONSE_IS_NOT_CONFORM,
  oauth.RESPONSE_IS_NOT_JSON,
  oauth.PARSE_ERROR,
];

/** @throws Failure `timeout` when the code expires; the provider's error if it is permanent */
export async function logInWithCode(
  parties: Parties,
  scope: string,
  io: Io,
): Promise<oauth.TokenEndpointResponse> {
  const options = getRequestOptions(io);
  // RFC 8628 has no PKCE, but Keycloak requires it here too. Providers ignore unknown parameters.
  const code_verifier = oauth.generateRandomCodeVerifier();
  const code_challenge = await oauth.calculatePKCECodeChallenge(code_verifier);
  const query = { scope, code_challenge, code_challenge_method: 'S256' };
  const asked = oauth.deviceAuthorizationRequest(...parties, oauth.None(), query, options);
  const device = await oauth.processDeviceAuthorizationResponse(...parties, await asked);
  io.stderr(`To log in, open ${device.verification_uri} and enter the code ${device.user_code}\n`);
  return pollUntilExpired(device, io, async () => {
    const sent = oauth.deviceCodeGrantRequest(...parties, oauth.None(), device.device_code, {
      ...options,
      additionalParameters: { code_verifier },
    });
    return oauth.processDeviceCodeResponse(...parties, await sent);
  });
}

async function pollUntilExpired(
  device: oauth.DeviceAuthorizationResponse,
  io: Io,
  poll: () => Promise<oauth.TokenEndpointResponse>,
): Promise<oauth.TokenEndpointResponse> {
  const lifetimeSeconds = Math.min(device.expires_in, LIFETIME_SECONDS_MAX);
  const expired = AbortSignal.timeout(Math.ceil(lifetimeSeconds * 1_000));
  let intervalSeconds = device.interval ?? POLL_SECONDS;
  let failures = 0;
  for (;;) {
    await pause(intervalSeconds * Math.min(2 ** failures, BACKOFF_FACTOR_MAX) * 1_000, expired);
    if (expired.aborted) break;
    const result = await poll().catch(classifyError);
    if (typeof result === 'object') return result;
    if (result === 'expired') break;
    if (result === 'slow-down') intervalSeconds += POLL_SECONDS;
    failures = result === 'outage' ? failures + 1 : 0;
    if (failures === 1) io.stderr('warning: The provider is unavailable. Retrying…\n');
  }
  throw new Failure('timeout', 'The code has expired. To get a new one, log in again.');
}

/** @throws the error if it is permanent */
function classifyError(error: unknown): 'pending' | 'slow-down' | 'expired' | 'outage' {
  const code = error instanceof oauth.ResponseBodyError ? error.error : null;
  if (code === 'authorization_pending') return 'pending';
  if (code === 'slow_down') return 'slow-down';
  if (code === 'expired_token') return 'expired';
  if (isPermanent(error)) throw error;
  return 'outage';
}

function isPermanent(error: unknown): boolean {
  const isRejection =
    error instanceof oauth.ResponseBodyError ||
    error instanceof oauth.WWWAuthenticateChallengeError;
  if (isRejection) return isPermanentRejection(error);
  // Otherwise, the provider has sent invalid tokens, and the code is used up.
  if (error instanceof oauth.OperationProcessingError) return !unreadableCodes.includes(error.code);
  // The rest are errors of the connection.
  return error instanceof Failure || error instanceof oauth.UnsupportedOperationError;
}
