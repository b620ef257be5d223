import { Anchor, Button, type ButtonProps } from '@mantine/core';
import type { ReactNode } from 'react';
import { disableWithoutRole } from '../components/role.tsx';
import { useOpenDialog } from './dialog.ts';
import { type Action, useMissingRole } from './required-role.ts';

type OpenerProps = Action & {
  /**
   * A label for screen readers, to tell apart links with the same text. Must begin with that text.
   */
  readonly label?: string;
  readonly children: ReactNode;
};

function useOpener(props: OpenerProps) {
  const { dialog, label, children } = props;
  const open = useOpenDialog();
  const control = { 'aria-label': label, onClick: () => open(dialog), children };
  return disableWithoutRole(useMissingRole(props), control);
}

export function DialogButton(props: OpenerProps & Pick<ButtonProps, 'size' | 'variant' | 'my'>) {
  const { size = 'sm', variant = 'default', my = 0 } = props;
  return <Button size={size} variant={variant} my={my} {...useOpener(props)} />;
}

/** A button that is as small as a link, for rows and sentences. */
export function DialogLink(props: OpenerProps) {
  return <Anchor component="button" {...useOpener(props)} />;
}

/** For a risky action in a row, which must not look like a link. */
export function RowButton(props: OpenerProps) {
  return <DialogButton size="xs" my={{ base: 4, md: -5 }} {...props} />;
}
