import { Anchor, Button } from '@mantine/core';
import type { ReactNode } from 'react';
import { type Dialog, useDialogs } from './dialog.ts';

type OpenerProps = {
  readonly dialog: Dialog;
  /** For screen readers, if each row has the same text. It must begin with that text. */
  readonly label?: string;
  readonly children: ReactNode;
};

export function DialogButton({ dialog, children }: OpenerProps) {
  const { open } = useDialogs();
  return <Button onClick={() => open(dialog)}>{children}</Button>;
}

/** A button that is as small as a link, for rows and sentences. */
export function DialogLink({ dialog, label, children }: OpenerProps) {
  const { open } = useDialogs();
  return (
    <Anchor component="button" aria-label={label} onClick={() => open(dialog)}>
      {children}
    </Anchor>
  );
}
