/**
 * The URL of the API, without a slash at the end. Behind a proxy, it can have a path. The API
 * doesn't know that path, but this script was loaded from below it.
 */
export const apiUrl = import.meta.url.replace(/\/console\/(?:assets|src\/data)\/[^/]*$/, '');

/** The path of the console's start page, without a slash at the end. */
export const consolePath = new URL(`${apiUrl}/console`).pathname;
