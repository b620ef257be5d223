/** The settings of the console, and the subset that is sent to the browser. */
import { type SettingProblem, setting } from '@windlass/config';
import { isLoopback } from '../../common/auth/trusted-proxies.ts';

export const consoleSettings = {
  consoleClientId: setting.string({
    env: 'CONSOLE_CLIENT_ID',
    needs: ['AUTH_MODE=jwt'],
    optional: true,
    maxLength: 256,
    description:
      'ID of the public client with which the console signs users in at JWT_ISSUER (jwt mode). Unset: a proxy must sign them in.',
  }),
  consoleScope: setting.string({
    env: 'CONSOLE_SCOPE',
    needs: ['CONSOLE_CLIENT_ID'],
    default: 'openid profile email',
    maxLength: 1_024,
    // RFC 6749, section 3.3.
    pattern: /^[!#-[\]-~]+(?: [!#-[\]-~]+)*$/,
    form: 'scopes, separated by spaces',
    description:
      'Scopes that the console requests. They must result in an access token for JWT_AUDIENCE. Some providers need `offline_access` for a refresh token.',
  }),
  consoleRegions: setting.list({
    env: 'CONSOLE_REGIONS',
    default: [],
    itemPattern: /^[A-Za-z0-9][\w.-]{0,62}=https?:\/\/\S+$/,
    itemForm: 'names with addresses, such as `us-west=https://windlass.us-west.example.com`',
    description:
      'Regions whose consoles are linked in the header. A console recognizes its own entry by the URL, so all regions can use the same list.',
  }),
};

type SignInSettings = {
  readonly authMode: 'header' | 'jwt';
  readonly jwtIssuer: string | null;
  readonly consoleClientId: string | null;
};

type Region = { readonly name: string; readonly url: string };

/** Served without authentication, and read by apps/console/src/session/settings.ts. */
export type ConsoleOptions = {
  readonly provider: {
    readonly issuer: string;
    readonly clientId: string;
    readonly scope: string;
  } | null;
  readonly regions: readonly Region[];
};

export function toConsoleOptions(
  settings: SignInSettings & {
    readonly consoleScope: string;
    readonly consoleRegions: readonly string[];
  },
): ConsoleOptions {
  const { jwtIssuer: issuer, consoleClientId: clientId, consoleScope: scope } = settings;
  return {
    provider: issuer === null || clientId === null ? null : { issuer, clientId, scope },
    regions: settings.consoleRegions.map(parseRegion).map(({ name, url }) => ({
      name,
      url: new URL(url).href.replace(/(?:\/console)?\/*$/, '/console/'),
    })),
  };
}

function parseRegion(entry: string): Region {
  const at = entry.indexOf('=');
  return { name: entry.slice(0, at), url: entry.slice(at + 1) };
}

export function consoleSignInProblems(given: SignInSettings): readonly SettingProblem[] {
  if (given.consoleClientId === null || given.authMode !== 'jwt') return [];
  // Another rule reports a missing issuer.
  if (given.jwtIssuer === null) return [];
  const url = URL.parse(given.jwtIssuer);
  if (url?.protocol === 'https:' || (url?.protocol === 'http:' && isLoopback(url.hostname))) {
    return [];
  }
  const message = 'must be an https URL, or http on loopback, if CONSOLE_CLIENT_ID is set';
  return [{ env: 'JWT_ISSUER', message }];
}

export function consoleRegionProblems(given: {
  readonly consoleRegions: readonly string[];
}): readonly SettingProblem[] {
  const regions = given.consoleRegions.map(parseRegion);
  return regions.flatMap(({ name, url }, index) => {
    const parsed = URL.parse(url);
    const isPlain = parsed !== null && parsed.href === `${parsed.origin}${parsed.pathname}`;
    const message = !isPlain
      ? `must have only a scheme, a host, a port and a path in the address of ${name}`
      : regions.findIndex((each) => each.name === name) < index
        ? `must name ${name} only once`
        : null;
    return message === null ? [] : [{ env: 'CONSOLE_REGIONS', message }];
  });
}
