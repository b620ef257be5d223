/** The limits of a file. Each of its documents also has those of a single request. */
export const fileLimits = {
  documentsMax: 500,
  bodyBytesMax: 4 * 1_024 * 1_024,
  /** 200 for each document. An ordinary one has about 50. */
  jsonValuesMax: 100_000,
  /** Requests whose body may exceed that of a single request. Each holds it until its response. */
  largeBodies: { max: 8, perUserMax: 2 },
  /** Transactions at a time. A file can hold its connection for seconds, and the pool is shared. */
  transactions: { max: 4, perUserMax: 2 },
  /** Documents of one file whose reads and dry runs are in flight. */
  documentsAtOnceMax: 8,
  /** No further document is checked after this time. */
  checkDeadlineMs: 60_000,
  /** How often a file is checked if other changes of its documents keep arriving. */
  checkRoundsMax: 5,
} as const;
