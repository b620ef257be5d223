/** The ID of this installation of Windlass. Several installations can use the same cluster. */
import { withErrorConversion } from './bind.ts';
import type { Postgres } from './connect.ts';

/** A UUID, created with the database. @throws `unavailable` during an outage */
export const readInstallation = withErrorConversion(
  async ({ prisma }: Postgres): Promise<string> => {
    return (await prisma.installation.findFirstOrThrow()).id;
  },
);
