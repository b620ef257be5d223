/**
 * The setting JWT_ISSUERS, modelled on Kubernetes' AuthenticationConfiguration.
 * docs/operations/authentication.md explains its fields. Read next: jwt-mode.ts.
 */
import { fail, ok, type Result } from '@windlass/base';
import { locksAudience } from '@windlass/deployment-model';
import { isSecureUrl } from '@windlass/proxy';
import { type Static, Type } from 'typebox';
import { Check, Errors } from 'typebox/schema';

/** Stands for the cluster to which the API is connected. */
export const clusterUrl = 'kubernetes';
const clusterPrefix = 'system:';
/** Starts the name of a client that has logged in as itself; see token-user.ts. */
export const clientPrefix = 'client:';
/** Anybody can get a token for any audience from these. */
const publicIssuers =
  /^https:\/\/(?:token\.actions\.githubusercontent|gitlab|accounts\.google)\.com\/?$/;

const text = Type.String({ minLength: 1, maxLength: 1_024 });
const issuerSchema = Type.Object(
  {
    url: text,
    // Optional only in the values of a chart, which has a default for the cluster.
    audience: Type.Optional(text),
    // With one colon, no prefix is the start of another one.
    prefix: Type.Optional(Type.String({ pattern: '^[a-z][a-z0-9-]{0,30}:$' })),
    userClaim: Type.Optional(text),
    groupsClaim: Type.Optional(text),
    rolesClaim: Type.Optional(text),
    requiredClaims: Type.Optional(
      Type.Record(Type.String(), Type.Union([text, Type.Array(text, { minItems: 1 })])),
    ),
    podAccounts: Type.Optional(
      Type.Array(Type.String({ pattern: '^system:serviceaccount:[^:*]+:[^:*]+$' })),
    ),
    allowAllUsers: Type.Optional(Type.Boolean()),
    allowIdTokens: Type.Optional(Type.Boolean()),
    assumeEmailVerified: Type.Optional(Type.Boolean()),
    clientId: Type.Optional(text),
    cliClientId: Type.Optional(text),
    // Lower ports need root.
    cliPort: Type.Optional(Type.Integer({ minimum: 1_024, maximum: 65_535 })),
    scope: Type.Optional(text),
  },
  { additionalProperties: false },
);
export const issuersSchema = Type.Array(issuerSchema, { maxItems: 64 });

export type TrustedIssuer = Static<typeof issuerSchema>;

export function parseIssuers(value: unknown): Result<readonly TrustedIssuer[], string> {
  if (!Check(issuersSchema, value)) {
    const [, [error]] = Errors(issuersSchema, value);
    const message = error?.keyword === 'boolean' ? 'is not a known field' : error?.message;
    return fail(`${error?.instancePath} ${message}`.trim());
  }
  for (const [index, issuer] of value.entries()) {
    const problem = findProblem(issuer, value.slice(0, index));
    if (problem !== null) return fail(`/${index}/${problem}`);
  }
  return ok(value);
}

function findProblem(issuer: TrustedIssuer, earlier: readonly TrustedIssuer[]): string | null {
  const { url, prefix } = issuer;
  if (earlier.some((each) => each.url === url)) return 'url is listed twice';
  if (issuer.audience === undefined) return 'audience is required';
  if (url === clusterUrl) {
    if (issuer.audience === locksAudience) return 'audience is reserved for the lock manager';
    const field = Object.keys(issuer).find(
      (name) => !['url', 'audience', 'podAccounts'].includes(name),
    );
    return field === undefined ? null : `${field} can't be set for ${clusterUrl}`;
  }
  if (!isSecureUrl(url)) return `url must be an https URL, or ${clusterUrl}`;
  if (prefix === clusterPrefix) return 'prefix is reserved for the cluster';
  if (prefix === clientPrefix) return 'prefix is reserved for client credentials';
  if (earlier.some((each) => each.url !== clusterUrl && each.prefix === prefix)) {
    return 'prefix must be unique, such as "github:". Only one issuer can have none';
  }
  if (issuer.allowAllUsers && publicIssuers.test(url)) {
    return "allowAllUsers can't be set, because anybody can get a token from this issuer";
  }
  return findLoginProblem(issuer, earlier);
}

function findLoginProblem(issuer: TrustedIssuer, earlier: readonly TrustedIssuer[]): string | null {
  if (issuer.clientId === undefined) {
    const field = ['scope', 'cliClientId', 'cliPort'].find((name) => name in issuer);
    return field === undefined ? null : `${field} has no effect without clientId`;
  }
  if (new URL(issuer.url).host === 'accounts.google.com') {
    return "clientId can't be set, because Google's access tokens are opaque. Log in through Dex, as in docs/operations/identity-providers.md";
  }
  return earlier.some((each) => each.clientId) ? 'clientId can only be set for one issuer' : null;
}

/**
 * Returns a function that gives the user, group or role of a token its name in Windlass.
 * Invariant: no name can come from two issuers. For that of another issuer, the result is empty.
 */
export function createNamer(
  { url, prefix }: TrustedIssuer,
  all: readonly TrustedIssuer[],
): (name: unknown) => string[] {
  const taken = [clusterPrefix, ...all.flatMap((each) => each.prefix ?? [])];
  return (name: unknown): string[] => {
    if (typeof name !== 'string' || name === '') return [];
    if (url === clusterUrl) return name.startsWith(clusterPrefix) ? [name] : [];
    if (prefix !== undefined) return [`${prefix}${name}`];
    return taken.some((each) => name.startsWith(each)) ? [] : [name];
  };
}
