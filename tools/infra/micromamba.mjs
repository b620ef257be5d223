/**
 * The command line that creates an environment. This is plain JavaScript, because `make run` starts
 * the download before it has installed the pinned version of Node.js.
 *
 * The user's settings for mirrors, proxies, certificates and the package cache apply. Those that
 * would change the contents of the environment don't.
 */
export function micromambaArguments(file, prefix) {
  return [
    'create',
    '--yes',
    '--quiet',
    '--override-channels',
    '--channel=conda-forge',
    '--no-pin',
    '--no-always-softlink',
    `--file=${file}`,
    `--prefix=${prefix}`,
  ];
}
