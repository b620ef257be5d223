/** What the logins of the command line and the console have in common. */

/** For an issuer without `scope` in JWT_ISSUERS. */
export const defaultLoginScope = 'openid profile email';

/** An error response of OAuth 2.0: RFC 6749, sections 4.1.2.1 and 5.2. */
export type LoginRejection = {
  readonly error: string;
  readonly error_description?: string | undefined;
};

/**
 * True if the token endpoint will never accept this request, so its refresh token must not be sent
 * again. The standard's code is `invalid_grant`, but Dex sends `invalid_request`, for example.
 *
 * @param response its HTTP status, and the code of OAuth if it has one
 */
export function isPermanentRejection(response: {
  readonly status: number;
  readonly error?: string;
}): boolean {
  const { status, error } = response;
  const isTransient = error === 'server_error' || error === 'temporarily_unavailable';
  return [400, 401, 403].includes(status) && !isTransient;
}

type LoginRequest = {
  readonly clientId: string;
  /** The field of JWT_ISSUERS that names this client. */
  readonly clientField?: 'clientId' | 'cliClientId';
  readonly scope: string;
};

/** What an admin can change if the provider rejects a login with this client and scope. */
export function adviseOnRejectedLogin(
  { error, error_description: description = '' }: LoginRejection,
  { clientId, clientField = 'clientId', scope }: LoginRequest,
): string {
  // If the user lacks the role offline_access, Keycloak's code is `not_allowed`.
  if (error === 'invalid_scope' || /scope|offline/i.test(description)) return adviseOnScope(scope);
  const client = `the client "${clientId}" (${clientField} in JWT_ISSUERS)`;
  switch (error) {
    case 'expired_token':
      return 'Log in again, and enter the code sooner.';
    case 'server_error':
    case 'temporarily_unavailable':
      return 'Try again later.';
    case 'access_denied':
      return `Unless you cancelled the login, ask an admin to let you use ${client}.`;
    default:
      return `Ask an admin to check ${client} at the provider. It must be public, and allow authorization codes with PKCE, device codes and refresh tokens.`;
  }
}

function adviseOnScope(scope: string): string {
  const others = scope.split(' ').filter((each) => each !== 'offline_access');
  const example = scope.includes('offline_access') ? `, such as "${others.join(' ')}"` : '';
  return `The login requested the scope "${scope}". Ask an admin to set scope in JWT_ISSUERS to what the provider allows${example}.`;
}

/**
 * Explains a request whose headers are too large. Its other headers are short, and a server that
 * rejects it has read neither the token nor the cookies.
 *
 * @param server who has rejected the request, such as `Windlass`
 */
export function describeLargeLogin(server: string): string {
  return `Your token or cookies are too large for ${server}, usually because you are in too many groups. Ask an admin to let the identity provider send only the groups that Windlass needs.`;
}
