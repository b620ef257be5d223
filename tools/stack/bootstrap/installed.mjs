/** Compares the installed packages with the lock file. Pure. */

/**
 * As its last step, npm writes a lock file of the installed packages into node_modules. It doesn't
 * exist after an interrupted install, and doesn't contain packages for other platforms.
 *
 * @param {string} lockText package-lock.json
 * @param {string | null} installedText node_modules/.package-lock.json; null if it doesn't exist
 * @returns {string | null} why an install is needed; null if none is
 */
export function whyInstall(lockText, installedText) {
  if (installedText === null) return 'nothing is installed';
  const locked = parsePackages(lockText);
  const installed = parsePackages(installedText);
  for (const [path, entry] of Object.entries(locked)) {
    // Workspaces are linked, not installed.
    if (!path.includes('node_modules/')) continue;
    const found = installed[path];
    if (found === undefined) {
      if (isOptional(entry)) continue;
      return `${name(path)} is missing`;
    }
    // Our own packages are links to folders of the checkout.
    if (entry.link && found.resolved !== entry.resolved) return `${name(path)} has moved`;
    if (found.version !== entry.version || found.integrity !== entry.integrity) {
      return `${name(path)} is ${found.version}, but the lock file has ${entry.version}`;
    }
  }
  const extra = Object.keys(installed).find(
    (path) => path.includes('node_modules/') && locked[path] === undefined,
  );
  return extra === undefined ? null : `${name(extra)} is no longer in the lock file`;
}

/**
 * The folders of all packages, except those that may not support this machine.
 *
 * @param {string} lockText
 * @returns {string[]}
 */
export function listRequiredFolders(lockText) {
  return Object.entries(parsePackages(lockText))
    .filter(([path, entry]) => path.includes('node_modules/') && !entry.link)
    .filter(([, entry]) => !isOptional(entry))
    .map(([path]) => path);
}

function isOptional(entry) {
  return entry.optional || entry.peer || entry.devOptional;
}

/** @param {string} lockText */
function parsePackages(lockText) {
  return JSON.parse(lockText).packages ?? {};
}

/** @param {string} path such as node_modules/a/node_modules/@b/c */
function name(path) {
  return path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length);
}
