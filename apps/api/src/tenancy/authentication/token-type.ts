/**
 * Distinguishes access tokens from the other tokens that a provider signs with the same keys, such
 * as ID tokens and logout tokens (RFC 8725, section 3.11). Those go to other programs, which could
 * otherwise call the API as the user.
 */
import { describeClaim, formatClaim } from '@windlass/oidc';
import type { JWTHeaderParameters, JWTPayload } from 'jose';

/** The header `typ`: `at+jwt` (RFC 9068), or `JWT` or nothing, as most providers send. */
const accessHeaderType = /^(?:application\/)?(?:at\+)?jwt$/i;
/** The claim `typ`, which Keycloak sets in all its tokens. */
const userClaimType = /^(?:Bearer|DPoP|ID)$/i;

/** Returns why this is not an access token, or null if it may be one. */
export function tokenTypeProblem(
  { typ: headerType = 'JWT' }: Pick<JWTHeaderParameters, 'typ'>,
  payload: JWTPayload,
  allowsIdTokens: boolean,
): string | null {
  const { typ: claimType = 'Bearer', events } = payload;
  const problem = 'The token is not an access token';
  if (!accessHeaderType.test(headerType)) {
    return `${problem}: its header "typ" is ${formatClaim(headerType)}, but must be "JWT" or "at+jwt".`;
  }
  if (!userClaimType.test(String(claimType))) {
    return `${problem}: ${describeClaim('typ', claimType, '"Bearer"')}.`;
  }
  // Logout tokens and other security events (RFC 8417) have `events`.
  if (events !== undefined) return `${problem}: it has the claim "events", like a logout token.`;
  return isIdToken(payload) && !allowsIdTokens
    ? 'This is an ID token. Send an access token, or set allowIdTokens in JWT_ISSUERS.'
    : null;
}

function isIdToken(payload: JWTPayload): boolean {
  // `typ` is Keycloak's claim, and `token_use` that of Amazon Cognito.
  if (/^id$/i.test(String(payload['typ'])) || payload['token_use'] === 'id') return true;
  if (payload['c_hash'] !== undefined || payload['s_hash'] !== undefined) return true;
  const hasScope = payload['scope'] !== undefined || payload['scp'] !== undefined;
  return payload['at_hash'] !== undefined || (payload['nonce'] !== undefined && !hasScope);
}
