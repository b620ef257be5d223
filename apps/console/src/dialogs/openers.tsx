import { Anchor, Button, type ButtonProps } from '@mantine/core';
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

export function DialogButton(props: OpenerProps & Pick<ButtonProps, 'size' | 'variant' | 'my'>) {
  const { dialog, label, ...button } = props;
  const { open } = useDialogs();
  return <Button aria-label={label} onClick={() => open(dialog)} {...button} />;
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

/** For a risky action in a row, which must not look like a link. */
export function RowButton(props: OpenerProps) {
  return <DialogButton size="xs" my={{ base: 4, md: -5 }} {...props} />;
}
