/** The settings of the console, and the subset that is sent to the browser. */
import { type SettingProblem, setting } from '@windlass/config';

export const consoleSettings = {
  consoleRegions: setting.list({
    env: 'CONSOLE_REGIONS',
    default: [],
    itemPattern: /^[A-Za-z0-9][\w.-]{0,62}=https?:\/\/\S+$/,
    itemForm: 'names with addresses, such as `us-west=https://windlass.us-west.example.com`',
    description:
      'Regions whose consoles are linked in the header. A console recognizes its own entry by the URL, so all regions can use the same list.',
  }),
};

type Region = { readonly name: string; readonly url: string };

/** Served without authentication, and read by apps/console/src/session/settings.ts. */
export type ConsoleOptions = {
  readonly regions: readonly Region[];
};

export function toConsoleOptions(settings: {
  readonly consoleRegions: readonly string[];
}): ConsoleOptions {
  return {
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

export function consoleRegionProblems(given: {
  readonly consoleRegions: readonly string[];
}): readonly SettingProblem[] {
  const regions = given.consoleRegions.map(parseRegion);
  return regions.flatMap((region, index) => {
    const message = findRegionProblem(region, regions.slice(0, index));
    return message === null ? [] : [{ env: 'CONSOLE_REGIONS', message }];
  });
}

function findRegionProblem({ name, url }: Region, earlier: readonly Region[]): string | null {
  const parsed = URL.parse(url);
  const isPlain = parsed !== null && parsed.href === `${parsed.origin}${parsed.pathname}`;
  if (!isPlain)
    return `must have only a scheme, a host, a port and a path in the address of ${name}`;
  const isRepeated = earlier.some((each) => each.name === name);
  return isRepeated ? `must name ${name} only once` : null;
}
