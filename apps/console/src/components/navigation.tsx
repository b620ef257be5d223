import { Group, NavLink } from '@mantine/core';
import {
  IconBook,
  IconBox,
  IconDatabase,
  IconGitPullRequest,
  IconKey,
  IconLayoutGrid,
  IconLock,
  IconMail,
  IconNotes,
  IconRipple,
  IconSteeringWheel,
  IconTerminal2,
  type TablerIcon,
} from '@tabler/icons-react';
import type { Schemas } from '@windlass/api-client';
import { formatCount, formatNumber, guidePaths } from '@windlass/base';
import { Link, useLocation } from 'wouter';
import { apiUrl } from '../data/api-url.ts';
import { useOverview } from '../data/overview.ts';
import { mayOpenPage } from '../data/permissions.ts';
import { useSession } from '../session/session.ts';
import { StateBadge } from './state.tsx';

const pages = [
  { label: 'Overview', path: '/', Icon: IconLayoutGrid },
  { label: 'Deployments', path: '/deployments', Icon: IconBox },
  { label: 'Databases', path: '/databases', Icon: IconDatabase },
  { label: 'Secrets', path: '/secrets', Icon: IconKey },
  { label: 'Previews', path: '/previews', Icon: IconGitPullRequest },
  { label: 'Locks', path: '/locks', Icon: IconLock },
  { label: 'Streams', path: '/streams', Icon: IconRipple },
  { label: 'Dead letters', path: '/dead-letters', Icon: IconMail },
  { label: 'Audit log', path: '/audit', Icon: IconNotes },
  { label: 'Command line', path: '/cli', Icon: IconTerminal2 },
];

type PageLink = {
  readonly label: string;
  readonly path: string;
  readonly Icon: TablerIcon;
};

export function listPages(me: Schemas['Me']): PageLink[] {
  return pages.filter(({ path }) => mayOpenPage(me, path));
}

export function Logo() {
  return (
    <Group gap="sm" fz={17} fw={700}>
      <IconSteeringWheel color="var(--progress-text)" /> Windlass
    </Group>
  );
}

type NavigationProps = { readonly onChoose?: () => void };

export function Navigation(props: NavigationProps) {
  return (
    <>
      <PageLinks {...props} />
      <NavLink
        className="nav-link"
        href={`${apiUrl}${guidePaths.fromCompose}`}
        target="_blank"
        label="Guide"
        leftSection={<IconBook size={18} stroke={1.75} />}
      />
    </>
  );
}

function PageLinks({ onChoose }: NavigationProps) {
  const { me } = useSession();
  const [current] = useLocation();
  const parts = useOverview().data?.parts ?? [];
  const letters = parts.find(({ name }) => name === 'windlass')?.counts['deadLetters'];
  return listPages(me).map(({ label, path, Icon }) => {
    const part = parts.find(({ name }) => `/${name}` === path);
    const count = (path === '/dead-letters' ? letters : part?.problemCount) ?? 0;
    const severity = part?.severity ?? 'warning';
    const text = `${severity === 'critical' ? '! ' : ''}${formatNumber(count)}`;
    return (
      <NavLink
        key={path}
        className="nav-link"
        component={Link}
        href={path}
        label={label}
        leftSection={<Icon size={18} stroke={1.75} />}
        rightSection={
          count > 0 && (
            <span aria-hidden>
              <StateBadge of={severity}>{text}</StateBadge>
            </span>
          )
        }
        onClick={() => onChoose?.()}
        title={count > 0 ? `${formatCount(count, 'issue')}, ${severity}` : undefined}
        aria-current={path === `/${current.split('/')[1]}` ? 'page' : undefined}
      />
    );
  });
}
