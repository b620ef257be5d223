/** The warnings of a dry run, and the checkbox that overrides its refusals. */

import { Checkbox } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { acceptRiskRole } from '@windlass/team-model';
import { type ReactNode, useState } from 'react';
import { findMissingRole } from '../data/permissions.ts';
import { useSession } from '../session/session.ts';
import { Warning } from './confirm.tsx';

type Preflight = {
  /** True if the dry run has passed, or the user has accepted its risk. */
  readonly canSend: boolean;
  /** For the request that makes the change. */
  readonly query: { readonly acceptRisk?: string };
  readonly findings: ReactNode;
};

/** @param namespace needed if the change itself takes a lower role than accepting its risk */
export function usePreflight(
  dryRun: Schemas['DryRun'] | null | undefined,
  namespace?: string,
): Preflight {
  const missingRole = findMissingRole(useSession().me, namespace, acceptRiskRole);
  // The consent ends with the dry run for which it was given.
  const [accepted, setAccepted] = useState<unknown>(null);
  const isRefused =
    dryRun?.valid === false && dryRun.problems.every((it) => it.code === 'unsafe-change');
  const isAccepted = isRefused && accepted === dryRun;
  // The cluster can change after the dry run, and the user hasn't seen the risks that this adds.
  const shownRisks = new Set(dryRun?.problems.flatMap(({ risk }) => risk ?? []));
  const warnings = dryRun?.warnings?.map(({ message }) => <div key={message}>{message}</div>);
  return {
    canSend: dryRun?.valid || isAccepted,
    query: isAccepted ? { acceptRisk: [...shownRisks].join(',') } : {},
    findings: warnings && (
      <Warning title={isRefused ? 'This change is unsafe' : 'Check this first'}>
        {warnings}
        {isRefused && (
          <Checkbox
            label="Accept the risk, for this change only"
            description={missingRole && `This needs the role ${missingRole}.`}
            disabled={missingRole !== null}
            checked={isAccepted}
            onChange={() => setAccepted(isAccepted ? null : dryRun)}
          />
        )}
      </Warning>
    ),
  };
}
