/**
 * The public keys of an issuer of tokens, from OpenID Connect Discovery 1.0. They are kept in memory
 * and in the data folder. So clients aren't affected while the issuer is down, even if this node
 * restarts.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isObject, pause } from '@windlass/base';
import { LockCode } from '@windlass/lock-wire';
import { sendGet } from '@windlass/proxy';
import type { Log } from '@windlass/telemetry';
import { createLocalJWKSet, errors, type JWTPayload, jwtVerify } from 'jose';
import { replaceFile, unlessMissing } from '../base/files.ts';
import { LockFailure } from '../base/lock-failure.ts';

/** Keys are fetched again after this time, so that revoked keys stop working. */
const refreshMs = 5 * 60_000;
/** Minimum time between two attempts, even if tokens have unknown keys. */
const cooldownMs = 5_000;
/** Clients with an unknown key wait this long at most. */
const fetchDeadlineMs = 3_000;
/** A new token must work on a node whose clock is behind. */
const clockToleranceSeconds = 60;

export type IssuerSource = {
  readonly name: 'kubernetes' | 'oidc';
  readonly url: string;
  /** Default: `jwks_uri` of the discovery document. */
  readonly keysUrl?: string;
  readonly audience: string;
  readonly caFile?: string | null;
  /** Sent with each request. */
  readonly getToken?: () => string | null;
};

type IssuerDeps = {
  readonly dataFolder: string;
  readonly log: Log;
  /** Called when there are keys for the first time, and whenever they change. */
  readonly onKeys: () => void;
};

type Keys = {
  /** The content of the file: the issuer's `iss` and its key set. */
  readonly text: string;
  readonly issuer: string;
  readonly find: ReturnType<typeof createLocalJWKSet>;
};

export class Issuer {
  readonly #source: IssuerSource;
  readonly #deps: IssuerDeps;
  readonly #fileName: string;
  #keys: Keys | null = null;
  /** The newest attempt to get the keys. Resolves to true if the issuer has responded. */
  #attempt = Promise.resolve(false);
  #attemptMs = Number.NEGATIVE_INFINITY;

  constructor(source: IssuerSource, deps: IssuerDeps) {
    this.#source = source;
    this.#deps = deps;
    this.#fileName = `client-keys-${source.name}.json`;
  }

  /** Reads the keys of the last run. Call this before anything else. */
  async load(): Promise<void> {
    try {
      const path = join(this.#deps.dataFolder, this.#fileName);
      const text = await unlessMissing(readFile(path, 'utf8'));
      if (text !== null && JSON.parse(text).url === this.#source.url) this.#use(text);
    } catch (error) {
      this.#deps.log.warn('client_keys_unreadable', { issuer: this.#source.name, error });
    }
  }

  /** Keeps the keys up to date until the signal aborts. */
  async watch(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) await pause((await this.#refresh()) ? refreshMs : cooldownMs, signal);
  }

  /**
   * Checks signature, issuer, audience and times.
   *
   * @throws JOSEError if the token isn't valid; UNAVAILABLE if that can't be decided now
   */
  async verify(token: string): Promise<JWTPayload> {
    if (this.#keys !== null) {
      try {
        return await this.#verifyWith(this.#keys, token);
      } catch (error) {
        if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
      }
    }
    if ((await this.#refresh()) && this.#keys !== null) return this.#verifyWith(this.#keys, token);
    const message = `the token can't be verified, because this node can't get the public keys from ${this.#source.url}`;
    throw new LockFailure(LockCode.Unavailable, message);
  }

  /** jose accepts only asymmetric algorithms with a key set. */
  async #verifyWith({ find, issuer }: Keys, token: string): Promise<JWTPayload> {
    const { audience } = this.#source;
    const options = { issuer, audience, clockTolerance: clockToleranceSeconds };
    return (await jwtVerify(token, find, { ...options, requiredClaims: ['exp', 'sub'] })).payload;
  }

  #refresh(): Promise<boolean> {
    if (performance.now() - this.#attemptMs < cooldownMs) return this.#attempt;
    this.#attemptMs = performance.now();
    this.#attempt = this.#fetch().then(
      () => true,
      (error: unknown) => {
        const hasKeys = this.#keys !== null;
        this.#deps.log.warn('client_keys_failed', { url: this.#source.url, hasKeys, error });
        return false;
      },
    );
    return this.#attempt;
  }

  async #fetch(): Promise<void> {
    const { keysUrl, url } = this.#source;
    const signal = AbortSignal.timeout(fetchDeadlineMs);
    const discoveryUrl = `${url.replace(/\/$/, '')}/.well-known/openid-configuration`;
    const { issuer, jwks_uri } = await this.#get(discoveryUrl, signal);
    const { keys } = await this.#get(keysUrl ?? String(jwks_uri), signal);
    const text = JSON.stringify({ url, issuer, keys });
    if (text === this.#keys?.text) return;
    this.#use(text);
    await replaceFile(this.#deps.dataFolder, this.#fileName, text);
  }

  #use(text: string): void {
    const { issuer, keys } = JSON.parse(text);
    if (typeof issuer !== 'string') throw new Error('the discovery document has no issuer');
    this.#keys = { text, issuer, find: createLocalJWKSet({ keys }) };
    this.#deps.log.info('client_keys_loaded', { issuer, count: keys.length });
    this.#deps.onKeys();
  }

  async #get(url: string, signal: AbortSignal): Promise<Readonly<Record<string, unknown>>> {
    const { caFile, getToken } = this.#source;
    const token = getToken?.();
    const options = {
      signal,
      headers: token ? { authorization: `Bearer ${token}` } : {},
      ...(caFile ? { ca: await readFile(caFile) } : {}),
    };
    const response = await sendGet(url, options);
    const body = await response.json().catch(() => null);
    if (response.status === 200 && isObject(body)) return body;
    throw new Error(`${url} responded with status ${response.status}, and not with the keys`);
  }
}
