/**
 * Verifies tokens (RFC 7519, RFC 8725) with the public keys of their issuer, from OpenID Connect
 * Discovery 1.0. The last keys stay in use while the issuer is down.
 */
import type { RequestOptions } from 'node:https';
import { readBody } from '@windlass/base';
import type { Loop } from '@windlass/lifecycle';
import { isSecureUrl, sendGet } from '@windlass/proxy';
import type { Log } from '@windlass/telemetry';
import { createLocalJWKSet, errors, type JWTVerifyResult, jwtVerify } from 'jose';
import { readClaims, toInvalidToken, unknownIssuer } from './invalid-token.ts';

export { clusterTokenHoursMax, findExcessiveHours } from './cluster-token.ts';
export {
  describeClaim,
  formatAllowed,
  formatClaim,
  InvalidToken,
  readClaims,
  unknownIssuer,
} from './invalid-token.ts';

/** Keys are fetched again after this time, so that revoked keys stop working. */
const refreshMs = 5 * 60_000;
/** Minimum time between two attempts, even if tokens have unknown keys. */
const cooldownMs = 5_000;
/** Clients with an unknown key wait this long at most. */
const fetchDeadlineMs = 3_000;
/** Real key sets have up to about 20 KiB. */
const documentBytesMax = 2 ** 20;
/** A new token must work on a machine whose clock is behind. */
const clockToleranceSeconds = 60;

export type IssuerSource = {
  readonly url: string;
  readonly audience: string;
  /** Only for a cluster: returns the body for a path of its API server. */
  readonly readFromCluster?: (path: string, signal: AbortSignal) => Promise<string>;
};

type IssuerDeps = {
  readonly log: Log;
  /** Called with the text for `restore` when the issuer has published other keys. */
  readonly onKeys?: (text: string) => Promise<void>;
};

type Keys = {
  readonly text: string;
  /** The claim `iss`. For a cluster, it differs from the URL. */
  readonly issuer: string;
  readonly find: ReturnType<typeof createLocalJWKSet>;
};

export class Issuer {
  readonly #source: IssuerSource;
  readonly #deps: IssuerDeps;
  #keys: Keys | null = null;
  /** The newest attempt to get the keys. Resolves to true if the issuer has responded. */
  #attempt = Promise.resolve(false);
  #attemptMs = Number.NEGATIVE_INFINITY;

  constructor(source: IssuerSource, deps: IssuerDeps) {
    this.#source = source;
    this.#deps = deps;
  }

  /** Uses keys from `onKeys`. Returns false if they belong to another URL. @throws if malformed */
  restore(text: string): boolean {
    const { url, issuer, keys } = JSON.parse(text);
    if (url !== this.#source.url) return false;
    if (typeof issuer !== 'string') throw new Error('the discovery document has no issuer');
    this.#keys = { text, issuer, find: createLocalJWKSet({ keys }) };
    this.#deps.log.info('issuer_keys_loaded', { issuer, count: keys.length });
    return true;
  }

  /** The loop that keeps the keys up to date. @param name tells the issuers of a process apart */
  toLoop(name: string): Loop {
    const run = () => this.#refresh();
    return { name: `keys of ${name}`, intervalMs: refreshMs, retryMs: cooldownMs, run };
  }

  /**
   * Checks signature, issuer, audience and times.
   *
   * @param otherIssuers the URLs that the caller also accepts, for the error message
   * @returns null if the token's key is unknown, and the issuer can't be asked for it
   * @throws InvalidToken
   */
  async verify(
    token: string,
    otherIssuers: readonly string[] = [],
  ): Promise<JWTVerifyResult | null> {
    const { iss } = readClaims(token);
    if (this.#keys === null) await this.#refresh();
    if (this.#keys === null) return null;
    if (iss !== this.#keys.issuer) throw unknownIssuer(iss, [...otherIssuers, this.#keys.issuer]);
    try {
      return await this.#verifyOrRefresh(this.#keys, token);
    } catch (error) {
      if (!(error instanceof errors.JOSEError)) throw error;
      throw toInvalidToken(error, this.#source, Date.now());
    }
  }

  async #verifyOrRefresh(keys: Keys, token: string): Promise<JWTVerifyResult | null> {
    try {
      return await this.#verifyWith(keys, token);
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
    }
    if ((await this.#refresh()) && this.#keys !== null) return this.#verifyWith(this.#keys, token);
    return null;
  }

  /** jose accepts only asymmetric algorithms with a key set. */
  async #verifyWith({ find, issuer }: Keys, token: string): Promise<JWTVerifyResult> {
    const { audience } = this.#source;
    const options = { issuer, audience, clockTolerance: clockToleranceSeconds };
    const verified = await jwtVerify(token, find, { ...options, requiredClaims: ['exp', 'sub'] });
    if ((verified.payload.exp ?? 0) * 1000 > Date.now()) return verified;
    throw new errors.JWTExpired('it has expired', verified.payload);
  }

  #refresh(): Promise<boolean> {
    if (performance.now() - this.#attemptMs < cooldownMs) return this.#attempt;
    this.#attemptMs = performance.now();
    this.#attempt = this.#fetch().then(
      () => true,
      (error: unknown) => {
        const hasKeys = this.#keys !== null;
        this.#deps.log.warn('issuer_keys_failed', { url: this.#source.url, hasKeys, error });
        return false;
      },
    );
    return this.#attempt;
  }

  async #fetch(): Promise<void> {
    const { readFromCluster, url } = this.#source;
    const signal = AbortSignal.timeout(fetchDeadlineMs);
    const read = async (path: string, location = `${url.replace(/\/$/, '')}${path}`) =>
      JSON.parse(await (readFromCluster?.(path, signal) ?? readDocument(location, { signal })));
    const { issuer, jwks_uri } = await read('/.well-known/openid-configuration');
    // A cluster's `jwks_uri` is often an address that its pods can't reach.
    const { keys } = await read('/openid/v1/jwks', String(jwks_uri));
    const text = JSON.stringify({ url, issuer, keys });
    if (text !== this.#keys?.text && this.restore(text)) await this.#deps.onKeys?.(text);
  }
}

/** @throws unless the URL is https or on loopback, and responds with 200 and at most 1 MiB */
export async function readDocument(url: string, options: RequestOptions): Promise<string> {
  if (!isSecureUrl(url)) throw new Error(`${url} is not an https URL`);
  const response = await sendGet(url, options);
  const body = await readBody(response, documentBytesMax);
  if (response.status === 200) return body?.text() ?? '';
  throw new Error(`${url} responded with status ${response.status}`);
}
