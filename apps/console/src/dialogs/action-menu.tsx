import { ActionIcon, Menu } from '@mantine/core';
import { IconDots } from '@tabler/icons-react';
import { createContext, type ReactNode, type RefObject, use, useRef } from 'react';
import { disableWithoutRole } from '../components/role.tsx';
import { type Dialog, useOpenDialog } from './dialog.ts';
import { useMissingRole } from './required-role.ts';

const MenuButton = createContext<RefObject<HTMLElement | null>>({ current: null });

/** The actions of a page that have no button of their own. */
export function ActionMenu({ children }: { readonly children: ReactNode }) {
  const button = useRef<HTMLButtonElement>(null);
  return (
    <Menu
      position="bottom-end"
      width={180}
      withinPortal={false}
      withInitialFocusPlaceholder={false}
    >
      <Menu.Target>
        <ActionIcon ref={button} variant="default" size={36} aria-label="More actions">
          <IconDots size={16} />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown>
        <MenuButton value={button}>{children}</MenuButton>
      </Menu.Dropdown>
    </Menu>
  );
}

export function ActionItem({ label, dialog }: { readonly label: string; readonly dialog: Dialog }) {
  const open = useOpenDialog();
  const button = use(MenuButton);
  const missingRole = useMissingRole({ dialog });
  const isAllowed = missingRole === null;
  const onClick = () => {
    // The dialog returns the focus to its opener, and the item is gone by then.
    button.current?.focus();
    open(dialog);
  };
  return (
    <Menu.Item
      closeMenuOnClick={isAllowed}
      {...(isAllowed && label === 'Delete' && { c: 'var(--critical-text)' })}
      {...disableWithoutRole(missingRole, { onClick, children: label })}
    />
  );
}
