/** Users of the single pod's API, with tokens that expire within seconds. */
import type { TokenIssuer } from '@windlass/testkit';

export type Api = {
  /** Of an API that trusts the issuer. */
  readonly apiUrl: string;
  readonly issuer: TokenIssuer;
};

type User = {
  readonly name: string;
  readonly roles?: readonly string[];
  readonly groups?: readonly string[];
  /** Confines the requests to this preview. */
  readonly previewId?: string;
};

/** The status is 0 if the connection was dropped. The text is null if it is incomplete. */
type Reply = { readonly ok: boolean; readonly status: number; readonly text: string | null };

type Login = {
  readonly headers: Readonly<Record<string, string>>;
  /** @param path after /api/v1/ */
  readonly send: (method: string, path: string, body?: object) => Promise<Reply>;
};

export const audience = 'windlass';
export const tokenSeconds = 8;

/** @param signal drops the user's requests */
export async function logIn(api: Api, user: User, signal: AbortSignal): Promise<Login> {
  const { name, previewId, ...claims } = user;
  const exp = Math.ceil(Date.now() / 1_000) + tokenSeconds;
  const token = await api.issuer.issue(name, { aud: audience, exp, ...claims });
  const preview = previewId !== undefined && { 'x-preview-id': previewId };
  const headers = { authorization: `Bearer ${token}`, ...preview };
  const send = async (method: string, path: string, body?: object) => {
    const content = body && {
      headers: { ...headers, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    };
    const request = { method, headers, signal, ...content };
    const response = await fetch(`${api.apiUrl}/api/v1/${path}`, request).catch(() => null);
    if (response === null) return { ok: false, status: 0, text: null };
    return {
      ok: response.ok,
      status: response.status,
      text: await response.text().catch(() => null),
    };
  };
  return { headers, send };
}

/** For a request with `?wait=rollout`, whose status only says that it was accepted. */
export function isRolledOut({ ok, text }: Reply): boolean {
  return ok && text !== null && JSON.parse(text).waited?.outcome === 'healthy';
}
