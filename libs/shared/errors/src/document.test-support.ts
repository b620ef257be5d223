/** Generates docs/reference/errors.md from the registry. A test checks that it is up to date. */
import { ExitCode } from './exit-codes.ts';
import { type ErrorEntry, errorRegistry } from './registry.ts';

/** The Markdown of docs/reference/errors.md. */
export function renderErrorsDocument(): string {
  return `# Errors

The API returns errors as problem documents (RFC 9457, \`application/problem+json\`). \`code\` identifies the error, and
\`errors\` lists all invalid fields as \`{"field", "message", "limit"}\`.
\`next\` lists the steps that you can take, if there are any. The wording of \`detail\` can change in any release.

Exit codes of commands: ${formatExitCodes()}.

This page is generated from \`libs/shared/errors/src/registry.ts\`. After a change there, run \`npx vitest run libs/shared/errors -u\`.

| code | HTTP | gRPC | exit | retryable | title | when, and what to do |
|---|---|---|---|---|---|---|
${formatRows().join('\n')}
`;
}

function formatExitCodes(): string {
  const meanings = [
    [ExitCode.Failure, 'a bug, or the process could not start'],
    [ExitCode.Usage, 'invalid input'],
    [ExitCode.Rejected, 'not allowed, or not possible in the current state'],
    [ExitCode.TryAgain, 'a transient failure, so retry'],
  ] as const;
  return meanings.map(([code, meaning]) => `${code} ${meaning}`).join('; ');
}

function formatRows(): string[] {
  const entries: readonly (readonly [string, ErrorEntry])[] = Object.entries(errorRegistry);
  return entries
    .toSorted(([a, left], [b, right]) => left.status - right.status || (a < b ? -1 : 1))
    .map(([code, entry]) => {
      const cells = [
        `\`${code}\``,
        entry.status,
        entry.grpcStatus,
        ExitCode[entry.exitCode],
        entry.transient ? 'yes' : 'no',
        entry.title,
        entry.description,
      ];
      return `| ${cells.join(' | ')} |`;
    });
}
