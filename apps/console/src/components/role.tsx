/** Shows the user's role, and the role that a disabled action needs. */
import { Text } from '@mantine/core';
import type { TeamRole } from '@windlass/team-model';
import { createContext, type ReactNode } from 'react';
import { findRole } from '../data/permissions.ts';
import { useSession } from '../session/session.ts';

/** The namespace that the page's actions change. Null if the page shows several. */
export const PageNamespace = createContext<string | null>(null);

export function OwnRole({ namespace }: { readonly namespace: string | null }) {
  const { me } = useSession();
  const role = findRole(me, namespace);
  if (role === undefined || me.role === 'admin') return null;
  return (
    <Text c="dimmed" fz={13}>
      Your role: {role}
    </Text>
  );
}

type Control = {
  readonly children: ReactNode;
  readonly onClick?: () => void;
  readonly 'aria-label'?: string | undefined;
  readonly 'aria-description'?: string | undefined;
  readonly 'aria-disabled'?: true;
  readonly className?: string;
};

/**
 * The props of a button, link or menu item, which is disabled if a role is missing. The role is in
 * its text, because a touch screen shows no tooltips. Unlike `disabled`, `aria-disabled` lets the
 * keyboard reach it, so that a screen reader announces the role.
 */
export function disableWithoutRole(missingRole: TeamRole | null, control: Control): Control {
  if (missingRole === null) return control;
  const { children, 'aria-label': label } = control;
  const hint = `needs ${missingRole}`;
  return {
    className: 'needs-role',
    'aria-disabled': true,
    // A label must contain the visible text in one piece (WCAG 2.5.3), which now has the hint.
    'aria-description': label,
    children: (
      <span>
        {children} <small>{hint}</small>
      </span>
    ),
  };
}
