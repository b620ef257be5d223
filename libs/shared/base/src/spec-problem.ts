/** A problem with one field of a spec. */
export type SpecProblem = {
  /** Path of the field in the spec, such as `ports[0].name` or `labels["a/b"]`. */
  readonly field: string;
  /** Follows the field name in the error, such as `must be unique`. */
  readonly message: string;
  /** The limit that the value violates, if there is one. */
  readonly limit?: number | string;
};
