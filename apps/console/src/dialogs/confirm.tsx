/** The confirmation dialog for all changes: a question, the consequences, and two buttons. */

import { Alert, Button, Group, Modal, Stack, Text, TextInput } from '@mantine/core';
import { useMediaQuery } from '@mantine/hooks';
import { IconAlertTriangle } from '@tabler/icons-react';
import { useMutation } from '@tanstack/react-query';
import { ApiProblem, ApiUnreachable } from '@windlass/api-client';
import { newUuid } from '@windlass/base';
import { type ReactNode, type SyntheticEvent, useRef, useState } from 'react';
import { Command } from '../components/copy.tsx';
import { DataTable } from '../components/data-table.tsx';
import { Failure } from '../components/page.tsx';
import { StateBadge, ValueChange } from '../components/state.tsx';
import { StepCommands } from '../components/step-commands.tsx';
import { Quiet } from '../components/text.tsx';
import { describeError, hasStatus } from '../data/errors.ts';
import { capitalize } from '../data/format.ts';
import { useSession } from '../session/session.ts';
import { type Accepted, useDialogs } from './dialog.ts';
import './confirm.css';

export function Frame(props: {
  readonly title: string;
  readonly onClose: () => void;
  readonly children: ReactNode;
}) {
  const { region } = useSession();
  const isPhone = useMediaQuery('(width < 36em)', false, { getInitialValueInEffect: false });
  return (
    // The second click of a double click lands outside the dialog. host.tsx restores the focus.
    <Modal.Root
      opened
      className="dialog"
      size="44rem"
      fullScreen={isPhone}
      padding={isPhone ? 'md' : 'lg'}
      onClose={props.onClose}
      closeOnClickOutside={false}
      returnFocus={false}
      transitionProps={{ duration: 0 }}
    >
      <Modal.Overlay backgroundOpacity={0.45} />
      <Modal.Content radius={isPhone ? 0 : 'lg'}>
        <Modal.Title>
          {props.title}{' '}
          {region && (
            <StateBadge of={region} tone="quiet">
              {region}
            </StateBadge>
          )}
        </Modal.Title>
        <Modal.Body>{props.children}</Modal.Body>
        {/* Last, so that the first field gets the focus. */}
        <Modal.CloseButton aria-label="Close dialog" />
      </Modal.Content>
    </Modal.Root>
  );
}

/** Not `disabled`, which would take the focus away. */
const off = (isOff: boolean) => ({ 'aria-disabled': isOff, mod: { disabled: isOff } });

export function Confirm(props: {
  /** Such as `restart checkout?`. */
  readonly question: string;
  readonly verb: string;
  /** The arguments of the `windlass` command that does the same. */
  readonly command?: readonly string[] | undefined;
  /** What the command needs, such as a file. */
  readonly commandHint?: string | undefined;
  /** For a change that deletes data: the user must type this name. */
  readonly nameToType?: string | undefined;
  /** Makes the change, and returns a success message. Null until the preview is shown. */
  readonly change: ((idempotencyKey: string) => Promise<string | Accepted>) | null;
  /** Reloads the preview after a concurrent change. */
  readonly onOutdated?: () => void;
  readonly children: ReactNode;
}) {
  const { question, verb, command, nameToType, onOutdated, children } = props;
  const [typed, setTyped] = useState('');
  const change = nameToType === undefined || typed === nameToType ? props.change : null;
  const { cancel, finish } = useDialogs();
  // Shared by all attempts, so that a retry after a lost response is idempotent.
  const [idempotencyKey] = useState(newUuid);
  // `isPending` only changes with the next render, which a double click can beat.
  const isSent = useRef(false);
  const { mutate, reset, isPending, error } = useMutation({
    mutationFn: (send: NonNullable<typeof change>) => send(idempotencyKey),
    // The change may hold the values of a secret.
    gcTime: 0,
    onSuccess: finish,
    onError: (failure) => {
      isSent.current = false;
      if (hasStatus(failure, 412)) onOutdated?.();
    },
  });
  const submit = (event: SyntheticEvent) => {
    event.preventDefault();
    if (change === null || isSent.current) return;
    isSent.current = true;
    mutate(change);
  };

  const close = () => {
    if (!isSent.current) cancel();
  };
  // Escape also closes a list of suggestions, so it is easily pressed once too often.
  const [input, setInput] = useState<'none' | 'typed' | 'warned'>('none');
  const dismiss = () => (input === 'typed' ? setInput('warned') : close());
  const onInput = () => {
    if (nameToType === undefined) setInput('typed');
    if (error) reset();
  };
  return (
    <Frame title={capitalize(question)} onClose={dismiss}>
      <form onSubmit={submit} onInput={onInput} onPaste={onInput}>
        <Stack gap={12}>
          {children}
          {nameToType && (
            <TextInput
              label={`Type ${nameToType} to confirm`}
              value={typed}
              autoCapitalize="none"
              autoComplete="off"
              onChange={({ target }) => setTyped(target.value)}
            />
          )}
          {command && (
            <div>
              <Text c="dimmed" fz="xs" mb="xs">
                {props.commandHint ?? 'Or with the CLI:'}
              </Text>
              <Command args={command} />
            </div>
          )}
        </Stack>
        <div className="dialog-footer">
          {error && <Failure>{failureText(error)}</Failure>}
          {error instanceof ApiProblem && <StepCommands steps={error.next} />}
          {input === 'warned' && <Failure>To discard your input, close the dialog again.</Failure>}
          <Group justify="end" gap="sm">
            {isPending && <Quiet>Sending…</Quiet>}
            <Button onClick={close} {...off(isPending)}>
              {verb.startsWith('Cancel') ? 'Go back' : 'Cancel'}
            </Button>
            <Button
              type="submit"
              variant="filled"
              color={nameToType ? 'var(--critical-fill)' : 'blue'}
              {...off(change === null || isPending)}
            >
              {verb}
            </Button>
          </Group>
        </div>
      </form>
    </Frame>
  );
}

function failureText(error: Error): string {
  if (hasStatus(error, 412)) {
    return 'The resource changed in the meantime, so nothing was applied. Review the updated preview above.';
  }
  const retryHint =
    error instanceof ApiUnreachable
      ? ' The change may have been applied. It is safe to try again.'
      : '';
  return describeError(error) + retryHint;
}

export function Warning(props: { readonly title: string; readonly children: ReactNode }) {
  return (
    <Alert
      title={props.title}
      icon={<IconAlertTriangle />}
      c="var(--warning-text)"
      bg="var(--warning-tint)"
    >
      <Stack gap="sm">{props.children}</Stack>
    </Alert>
  );
}

export type FieldChange = {
  readonly field: string;
  readonly before: string | null;
  readonly after: string | null;
};

export function Changes(props: { readonly of: readonly FieldChange[]; readonly empty?: string }) {
  return (
    <DataTable
      headless
      label="Changes"
      items={props.of}
      empty={props.empty ?? ''}
      getKey={(it) => it.field}
      columns={[
        { title: 'Field', widthRem: 10, phone: 'name', cell: (it) => it.field },
        {
          title: 'Change',
          cell: (it) => <ValueChange {...it} />,
        },
      ]}
    />
  );
}
