/** The API names the provider, so a hostile one can ask for a token that is meant for another. */
import { confirm } from '../commands/wait.ts';
import type { Io } from '../io.ts';
import type { Tokens } from './provider.ts';

/** Shows the warning, and rejects unless the user agrees. */
export type Ask = (warning: string) => Promise<void>;

export function createAsk(url: string, io: Io, yes: boolean | undefined): Ask {
  return (warning) => {
    io.stderr(`${warning}\n`);
    return confirm({ io, endpoint: { url, context: null } }, 'trust this API with your login', yes);
  };
}

/** Asks unless the token is only valid at this URL, or is like the one that the user has accepted. */
export async function confirmToken(
  url: string,
  tokens: Tokens,
  saved: Tokens | null,
  ask: Ask,
): Promise<void> {
  const { audiences, text } = readClaims(tokens);
  if (audiences.length === 1 && [url, `${url}/`].includes(audiences[0] ?? '')) return;
  if (saved?.parties && audiences.length > 0 && readClaims(saved).text === text) return;
  await ask(`The token has ${text}.\n${url} could use it to act as you wherever it is accepted.`);
}

/** The user that a saved token names, if it can be read. */
export function readUser(tokens: Tokens | null): string | undefined {
  return tokens === null ? undefined : readClaims(tokens).user;
}

function readClaims({ accessToken }: Tokens): { audiences: string[]; text: string; user?: string } {
  try {
    const {
      iss,
      aud = [],
      sub,
      email = sub,
    } = JSON.parse(Buffer.from(accessToken.split('.')[1] ?? '', 'base64url').toString());
    return {
      audiences: [aud].flat(),
      text: `the issuer ${JSON.stringify(iss)} and the audience ${JSON.stringify(aud)}`,
      user: email,
    };
  } catch {
    return { audiences: [], text: "an issuer and an audience that can't be read" };
  }
}
