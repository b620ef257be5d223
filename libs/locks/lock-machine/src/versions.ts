/**
 * The differences between versions of the lock machine. Each new behaviour is a field of Features.
 * A version in the log enables it, once all nodes support that version. So two nodes never apply
 * the same entry differently.
 *
 * To add a version: add a field, with the old behaviour in all earlier versions, and a row in the
 * table. The simulation of rolling upgrades passes its own table to the constructor.
 */
export type Features = {
  /** Increase of the token counter with each grant. */
  readonly tokenStep: number;
};

/** By version. The first version is 1. */
export type VersionTable = ReadonlyMap<number, Features>;

export const firstVersion = 1;

export const versionTable: VersionTable = new Map([[firstVersion, { tokenStep: 1 }]]);

/** The log or a snapshot needs a version of the lock machine that this binary doesn't support. */
export class UnknownVersionError extends Error {
  override readonly name = 'UnknownVersionError';
  readonly kind = 'unknown-version';
  readonly version: number;

  constructor(version: number, versions: VersionTable) {
    const newest = Math.max(...versions.keys());
    super(
      `The cluster runs version ${version} of the lock machine, but this binary only supports versions up to ${newest}. Install a newer version.`,
    );
    this.version = version;
  }
}
