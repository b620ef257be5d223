import { Anchor, Button } from '@mantine/core';
import type { ReactNode } from 'react';
import { type Dialog, useDialogs } from './dialog.ts';

type OpenerProps = {
  readonly dialog: Dialog;
  /**
   * A label for screen readers, to tell apart links with the same text. Must begin with that text.
   */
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
