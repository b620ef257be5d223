import { Anchor, Group, Menu, Text } from '@mantine/core';
import { formatAge } from '@windlass/base';
import { Link, useLocation } from 'wouter';
import { useTicking } from '../data/now.ts';
import { useOutage } from '../data/outage.ts';
import { seesEverything } from '../data/permissions.ts';
import { useSession } from '../session/session.ts';
import { Time } from './text.tsx';

const menu = [
  { label: 'Deployments', path: '/deployments', isForAll: true },
  { label: 'Databases', path: '/databases', isForAll: true },
  { label: 'Dead letters', path: '/dead-letters', isForAll: true },
  { label: 'Locks', path: '/locks', isForAll: false },
  { label: 'Streams', path: '/streams', isForAll: false },
  { label: 'Audit', path: '/audit', isForAll: true },
];

export function Header() {
  const { me, signOut } = useSession();
  const [current] = useLocation();
  return (
    <header className="top">
      <Anchor component={Link} href="/" fw={700}>
        Windlass
      </Anchor>
      <Region />
      <nav aria-label="Pages">
        {menu
          .filter(({ isForAll }) => isForAll || seesEverything(me))
          .map(({ label, path }) => (
            <Anchor
              key={path}
              component={Link}
              href={path}
              aria-current={current.startsWith(path) ? 'page' : undefined}
            >
              {label}
            </Anchor>
          ))}
      </nav>
      <Group gap={12} ml="auto" miw={0}>
        <Text c="dimmed" miw={0}>
          {me.role === 'user' ? me.userId : `${me.userId}, ${me.role}`}
        </Text>
        {signOut && (
          <Anchor component="button" onClick={signOut}>
            Sign out
          </Anchor>
        )}
        <Clock />
      </Group>
    </header>
  );
}

function Region() {
  const { region, otherRegions } = useSession();
  if (otherRegions.length === 0) return region && <Text>{region}</Text>;
  return (
    <Menu position="bottom-start" withinPortal={false} withInitialFocusPlaceholder={false}>
      <Menu.Target>
        <Anchor component="button">
          {region ?? 'Regions'} <span aria-hidden>▾</span>
        </Anchor>
      </Menu.Target>
      <Menu.Dropdown>
        {otherRegions.map(({ name, url }) => (
          <Menu.Item key={name} component="a" href={url} c="var(--mantine-color-anchor)">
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
