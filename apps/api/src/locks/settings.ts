/** The settings for the lock manager, as a part of ../config.ts. */
import { setting } from '@windlass/config';

export const lockSettings = {
  locksAddress: setting.list({
    env: 'LOCKS_ADDRESS',
    default: [],
    itemPattern: /^(?:[\w.-]+|\[[\da-f:]+\]):\d{1,5}$/i,
    itemForm: 'addresses with a port, such as lockmgr.lockmgr-us-east:9090',
    description:
      'The lock manager of this region: its Service, or some of its nodes. Unset: the API shows no locks.',
  }),
  locksToken: setting.secret({
    env: 'LOCKS_TOKEN',
    optional: true,
    description: "The lock manager's ADMIN_TOKEN. Only needed to force-release locks.",
  }),
  locksCaFile: setting.string({
    env: 'LOCKS_CA_FILE',
    optional: true,
    description:
      "PEM file of the authority that signs the lock manager's certificates. Enables TLS.",
  }),
};
