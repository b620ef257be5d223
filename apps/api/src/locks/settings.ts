/** The settings for the lock manager, as a part of ../config.ts. */
import {
  lockAddressSettings,
  lockTlsSettings,
  type SettingProblem,
  type SettingValues,
  setting,
} from '@windlass/config';

export const lockSettings = {
  ...lockAddressSettings,
  locksToken: setting.secret({
    env: 'LOCKS_TOKEN',
    needs: ['LOCKS_ADDRESS'],
    optional: true,
    description:
      "Sent with each call to the lock manager: its ADMIN_TOKEN, or a client's token, which can't force-release locks.",
  }),
  ...lockTlsSettings,
};

export function lockTlsProblems(given: SettingValues<typeof lockTlsSettings>): SettingProblem[] {
  if ((given.locksCertFile === null) !== (given.locksKeyFile === null)) {
    return [{ env: 'LOCKS_KEY_FILE', message: 'must be set together with LOCKS_CERT_FILE' }];
  }
  if (given.locksCertFile === null || given.locksCaFile !== null) return [];
  return [{ env: 'LOCKS_CA_FILE', message: 'must be set if LOCKS_CERT_FILE is set' }];
}
