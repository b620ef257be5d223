/** The API only says that a risk can be accepted. These hints name our option. */

/** @param hasOption whether the command that the user has run takes --accept-risk */
export function adviseOnRisk(code: string | undefined, hasOption = false): string[] {
  if (code !== 'unsafe-change') return [];
  return hasOption
    ? ['To continue anyway, add --accept-risk.']
    : ['To continue anyway, repeat that apply, deploy or restart with --accept-risk.'];
}
