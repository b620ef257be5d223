/** The npm packages of a release, besides the command line. To add one, add a row. */

export type Published = {
  readonly name: string;
  /** What npm shows next to the name. */
  readonly description: string;
  /** The source file of each export. Other exports of the source package aren't packed. */
  readonly exports: Readonly<Record<string, string>>;
};

export const publishedPackages: readonly Published[] = [
  {
    name: '@windlass/api-client',
    description: 'A typed client for the REST API of Windlass',
    exports: { '.': 'src/index.ts' },
  },
  {
    name: '@windlass/kinesis-consumer',
    description: 'Reads an Amazon Kinesis stream with several workers, like the KCL, without Java',
    exports: { '.': 'src/index.ts', './testing': 'src/testing/index.ts' },
  },
  {
    name: '@windlass/lock-client',
    description: 'Locks, semaphores and leader elections with fencing tokens, from Windlass',
    exports: { '.': 'src/index.ts' },
  },
];

/** The version of Node.js that the tests run on. */
export const nodeMajorMin = 26;

/** The name of an export's files in `dist`, without their ending. */
export function toEntryName(subpath: string): string {
  return subpath === '.' ? 'index' : subpath.slice('./'.length);
}
