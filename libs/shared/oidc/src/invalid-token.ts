/** Explains why a token is rejected: what it has, and what it must have. */
import { decodeJwt, errors, type JWTPayload } from 'jose';

/** Enough for a few URLs. Anybody can choose the claims of a token that isn't verified yet. */
const valueLengthMax = 200;

/** The message completes "The token is not valid: …". It can quote a claim, but never the token. */
export class InvalidToken extends Error {
  override readonly name = 'InvalidToken';
  /** The claim that failed its check. Null if the token's form or signature is wrong. */
  readonly claim: string | null;

  constructor(message: string, claim: string | null = null) {
    super(message);
    this.claim = claim;
  }
}

/** The claims, unverified. @throws InvalidToken if the token isn't a signed JWT */
export function readClaims(token: string): JWTPayload {
  try {
    return decodeJwt(token);
  } catch {
    const isEncrypted = token.split('.').length === 5;
    const form = isEncrypted ? 'encrypted' : 'opaque or damaged';
    throw new InvalidToken(`it is ${form}, but must be a signed JWT`);
  }
}

/** Such as `its claim "aud" is "account", but must be "windlass"`. */
export function describeClaim(claim: string, found: unknown, expected: string): string {
  return `its claim "${claim}" is ${formatClaim(found)}, but must be ${expected}`;
}

/** Such as `"a" or "b"`. */
export function formatAllowed(values: readonly string[]): string {
  return values.map((value) => JSON.stringify(value)).join(' or ');
}

/** As JSON in ASCII, which is safe for logs and terminals. */
export function formatClaim(value: unknown): string {
  if (value === undefined) return 'missing';
  const text = JSON.stringify(value).replaceAll(
    /[^ -~]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}...` : text;
}

export function unknownIssuer(found: unknown, allowed: readonly string[]): InvalidToken {
  // Nothing is verified yet, and a deeply nested value would overflow the stack.
  const issuer = typeof found === 'string' ? found : undefined;
  return new InvalidToken(describeClaim('iss', issuer, formatAllowed(allowed)), 'iss');
}

/** Translates an error of jose, whose messages name no values. */
export function toInvalidToken(
  error: errors.JOSEError,
  { url, audience }: { readonly url: string; readonly audience: string },
  nowMs: number,
): InvalidToken {
  const clock = `the server's time is ${formatTime(nowMs / 1_000)}`;
  if (error instanceof errors.JWTExpired) {
    return new InvalidToken(`it expired at ${formatTime(error.payload.exp)}, and ${clock}`, 'exp');
  }
  if (!(error instanceof errors.JWTClaimValidationFailed)) {
    const reason = formatClaim(error.message);
    return new InvalidToken(`it must be signed with a current key of ${url}: ${reason}`);
  }
  const { claim, payload, reason } = error;
  if (claim === 'nbf' && reason === 'check_failed') {
    return new InvalidToken(`it becomes valid at ${formatTime(payload.nbf)}, and ${clock}`, claim);
  }
  const expectations: Readonly<Record<string, string>> = {
    aud: formatAllowed([audience]),
    iss: formatAllowed([url]),
    sub: 'the ID of a user or client',
  };
  const expected = expectations[claim] ?? 'a time in seconds';
  return new InvalidToken(describeClaim(claim, payload[claim], expected), claim);
}

function formatTime(seconds = 0): string {
  const time = new Date(seconds * 1_000);
  return Number.isNaN(time.getTime()) ? String(seconds) : time.toISOString().replace(/\.\d+/, '');
}
