/** The rules for secrets, which the API and the command line both check. */

/** Windlass only lists, changes and deletes Secrets that have this label with the value `true`. */
export const secretLabel = 'windlass.dev/secret';

/** Keys and values together. In base64, this still fits into the body of one request. */
export const secretBytesMax = 128 * 1024;

/** The keys that Kubernetes accepts. */
export const secretKeyPattern = /^(?!\.$|\.\.)[\w.-]{1,253}$/;
export const secretKeyForm = "at most 253 letters, digits, '-', '_' and '.', such as API_KEY";
