/** Chooses and checks the version of a database. */

/** A version in the operator's catalogue. */
export type Offer = {
  /** The name to use in a spec. */
  readonly name: string;
  /** The engine's own version, such as `17.2`. */
  readonly version: string;
  /** Distribution and base system, such as `Official bookworm`. An update can't change them. */
  readonly flavour: string;
};

/**
 * The newest version. Variants, such as `timescaledb-2.17.2-pg-17.2`, are only considered if the catalogue
 * has no plain versions. Null if the catalogue is empty.
 */
export function findNewestVersion(offers: readonly Offer[]): string | null {
  const plain = offers.filter(({ name, version }) => name === version);
  const candidates = plain.length > 0 ? plain : offers;
  return candidates.toSorted(compareOffers).at(-1)?.name ?? null;
}

/** Whether a database has the requested version. `17` matches 17.2. */
export function hasVersion(
  offers: readonly Offer[],
  current: string | null,
  requested: string,
): boolean {
  return (
    current !== null &&
    (current === requested || startsWith(findEngineVersion(offers, current), requested))
  );
}

/**
 * The name in the catalogue for a requested version. `17` is the newest 17.x with the
 * current distribution. If nothing matches, it is returned unchanged.
 */
export function resolveVersion(
  offers: readonly Offer[],
  requested: string,
  current: string | null,
): string {
  if (offers.some(({ name }) => name === requested)) return requested;
  const matching = offers.filter(({ version }) => startsWith(version, requested));
  const flavour = offers.find(({ name }) => name === current)?.flavour;
  const sameFlavour = matching.filter((offer) => offer.flavour === flavour);
  return findNewestVersion(sameFlavour) ?? findNewestVersion(matching) ?? requested;
}

function startsWith(version: string | null, start: string): boolean {
  return version !== null && `${version}.`.startsWith(`${start}.`);
}

/** The engine's own version; null if it isn't known. */
function findEngineVersion(offers: readonly Offer[], name: string): string | null {
  return parseVersion(offers.find((each) => each.name === name)?.version ?? name);
}

/**
 * The version at the start of a name or of an image's tag, as in `17.2-bookworm`, `18beta1` and
 * `registry:5000/postgresql:17.2@sha256:…`. Null if there is none.
 */
export function parseVersion(name: string): string | null {
  const [image = ''] = name.split('@');
  const tag = /(?:^|:)([^:/]*)$/.exec(image)?.[1] ?? '';
  return /^v?(\d+(?:\.\d+)*)/.exec(tag)?.[1] ?? null;
}

/** `18` stands for any 18.x, so it is neither older nor newer than 18.7. */
export function isOlder(version: string, other: string): boolean {
  if (startsWith(version, other) || startsWith(other, version)) return false;
  return compareVersions(version, other) < 0;
}

/**
 * Returns an error such as `must not be older than …`, or null if the version is allowed.
 *
 * @param offers null if the catalogue can't be read
 * @param current null for a new database
 * @param oldest the version of the data, such as that of a restored backup; null if unknown
 */
export function checkDatabaseVersion(
  offers: readonly Offer[] | null,
  requested: string,
  current: string | null,
  oldest = current,
): string | null {
  const find = (version: string | null) => offers?.find(({ name }) => name === version);
  const offer = find(requested);
  if (offers !== null && offer === undefined) {
    const names = offers.toSorted(compareOffers).map(({ name }) => name);
    return `must be a version that the cluster offers: ${names.join(', ') || 'none'}`;
  }
  // The catalogue drops old versions, which databases may still have.
  const minimum = oldest === null ? null : findEngineVersion(offers ?? [], oldest);
  const number = findEngineVersion(offers ?? [], requested);
  if (minimum !== null && number !== null && isOlder(number, minimum)) {
    return `must not be older than ${oldest}: databases can't be downgraded`;
  }
  const from = find(current);
  if (from === undefined || offer?.flavour === from.flavour) return null;
  return `must have the same distribution as ${from.name}`;
}

/** An `update` operation, which changes a database's version. */
export type Update = {
  readonly change: { readonly version?: string | null };
  readonly status: string;
  readonly endedAt: Date | null;
};

/**
 * The version that a database had at a time. Null if no update before that time is on record.
 *
 * @param updates newest first
 * @param current its version now
 */
export function findVersionAt(
  time: Date,
  updates: readonly Update[],
  current: string | null,
): string | null {
  const hadFinished = ({ endedAt }: Update) => endedAt !== null && endedAt <= time;
  // An update that missed its deadline may still have been applied.
  const possible = updates.filter(({ status }) => ['running', 'done', 'deadline'].includes(status));
  if (possible.every(hadFinished)) return current;
  const last = possible.find((update) => hadFinished(update) && update.status === 'done');
  return last?.change.version ?? null;
}

function compareOffers(left: Offer, right: Offer): number {
  return compareVersions(left.version, right.version) || (left.name < right.name ? -1 : 1);
}

/** Compares number by number, so 9.6 is older than 17.2. Negative if the left version is older. */
function compareVersions(left: string, right: string): number {
  const [leftNumbers, rightNumbers] = [parseNumbers(left), parseNumbers(right)];
  for (let index = 0; index < Math.max(leftNumbers.length, rightNumbers.length); index += 1) {
    const difference = (leftNumbers[index] ?? 0) - (rightNumbers[index] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

function parseNumbers(version: string): readonly number[] {
  return (version.match(/\d+/g) ?? []).map(Number);
}
