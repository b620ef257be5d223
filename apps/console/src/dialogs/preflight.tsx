/** The warnings of a dry run, and the checkbox that overrides its refusals. */
import { Checkbox } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { type ReactNode, useState } from 'react';
import { Warning } from './confirm.tsx';

type Preflight = {
  /** True if the dry run has passed, or the user has accepted its risk. */
  readonly canSend: boolean;
  /** For the request that makes the change. */
  readonly query: { readonly acceptRisk?: 'all' };
  readonly findings: ReactNode;
};

export function usePreflight(dryRun: Schemas['DryRun'] | null | undefined): Preflight {
  // The consent ends with the dry run for which it was given.
  const [accepted, setAccepted] = useState<unknown>(null);
  const isRefused =
    dryRun?.valid === false && dryRun.problems.every((it) => it.code === 'unsafe-change');
  const isAccepted = isRefused && accepted === dryRun;
  const warnings = dryRun?.warnings?.map(({ message }) => <div key={message}>{message}</div>);
  return {
    canSend: dryRun?.valid || isAccepted,
    query: isAccepted ? ({ acceptRisk: 'all' } as const) : {},
    findings: warnings && (
      <Warning title={isRefused ? 'This change is unsafe' : 'Check this first'}>
        {warnings}
        {isRefused && (
          <Checkbox
            label="Accept the risk, for this change only"
            checked={isAccepted}
            onChange={() => setAccepted(isAccepted ? null : dryRun)}
          />
        )}
      </Warning>
    ),
  };
}
