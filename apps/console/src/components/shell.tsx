/** The frame of all pages: the navigation, which is a drawer on a phone, and the header. */
import { Anchor, AppShell, Burger, Button, Group, Menu, NavLink, Text } from '@mantine/core';
import {
  IconBox,
  IconChevronDown,
  IconDatabase,
  IconKey,
  IconLayoutGrid,
  IconLock,
  IconMail,
  IconNotes,
  IconRipple,
  IconSteeringWheel,
} from '@tabler/icons-react';
import { formatAge } from '@windlass/base';
import { type ReactNode, useState } from 'react';
import { Link, useLocation } from 'wouter';
import { useTicking } from '../data/now.ts';
import { useOutage } from '../data/outage.ts';
import { seesEverything } from '../data/permissions.ts';
import { useSession } from '../session/session.ts';
import { Time } from './text.tsx';

const menu = [
  { label: 'Overview', path: '/', Icon: IconLayoutGrid, isForAll: true },
  { label: 'Deployments', path: '/deployments', Icon: IconBox, isForAll: true },
  { label: 'Databases', path: '/databases', Icon: IconDatabase, isForAll: true },
  { label: 'Secrets', path: '/secrets', Icon: IconKey, isForAll: true },
  { label: 'Locks', path: '/locks', Icon: IconLock, isForAll: false },
  { label: 'Streams', path: '/streams', Icon: IconRipple, isForAll: false },
  { label: 'Dead letters', path: '/dead-letters', Icon: IconMail, isForAll: true },
  { label: 'Audit log', path: '/audit', Icon: IconNotes, isForAll: true },
];

export function Shell({ children }: { readonly children: ReactNode }) {
  const { me, signOut } = useSession();
  const [current] = useLocation();
  const [isOpen, setOpen] = useState(false);
  return (
    <AppShell
      layout="alt"
      header={{ height: 52 }}
      navbar={{ width: 216, breakpoint: 'md', collapsed: { mobile: !isOpen } }}
      padding={{ base: 'md', md: 'lg' }}
    >
      <AppShell.Navbar
        className="nav"
        p={12}
        aria-label="Pages"
        {...(!isOpen && { visibleFrom: 'md' })}
      >
        <Group gap="sm" px="sm" pb="md" pt="xs" fz={17} fw={700}>
          <IconSteeringWheel color="var(--progress-text)" /> Windlass
        </Group>
        {menu
          .filter(({ isForAll }) => isForAll || seesEverything(me))
          .map(({ label, path, Icon }) => (
            <NavLink
              key={path}
              component={Link}
              href={path}
              label={label}
              leftSection={<Icon size={18} stroke={1.75} />}
              onClick={() => setOpen(false)}
              aria-current={path === `/${current.split('/')[1]}` ? 'page' : undefined}
            />
          ))}
      </AppShell.Navbar>
      <AppShell.Header>
        <Group h="100%" px={{ base: 'md', md: 'lg' }} gap={12} wrap="nowrap">
          <Burger
            hiddenFrom="md"
            size="sm"
            aria-label="Menu"
            opened={isOpen}
            onClick={() => setOpen(!isOpen)}
          />
          <Region />
          <Text c="dimmed" ml="auto" truncate>
            {me.role === 'user' ? me.userId : `${me.userId}, ${me.role}`}
          </Text>
          {signOut && (
            <Anchor component="button" onClick={signOut}>
              Sign out
            </Anchor>
          )}
          <Clock />
        </Group>
      </AppShell.Header>
      <AppShell.Main>{children}</AppShell.Main>
    </AppShell>
  );
}

function Region() {
  const { region, otherRegions } = useSession();
  if (otherRegions.length === 0) return region && <Text>{region}</Text>;
  return (
    <Menu position="bottom-start" withinPortal={false} withInitialFocusPlaceholder={false}>
      <Menu.Target>
        <Button size="xs" fz="sm" rightSection={<IconChevronDown size={14} />}>
          {region ?? 'Regions'}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {otherRegions.map(({ name, url }) => (
          <Menu.Item key={name} component="a" href={url}>
            {name}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

function Clock() {
  const outage = useOutage();
  const now = useTicking((nowMs) => new Date(nowMs).toISOString());
  if (outage === null) return <Time at={now} />;
  return (
    <b data-tone="warning" className="digits">
      {formatAge(Date.parse(now) - outage.updatedAtMs)} old
    </b>
  );
}
