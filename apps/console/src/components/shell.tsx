/** The frame of all pages: the navigation, which is a drawer on a phone, and the header. */
import {
  AppShell,
  Box,
  Burger,
  Button,
  Card,
  CloseButton,
  Drawer,
  Group,
  Menu,
  Text,
} from '@mantine/core';
import { useHotkeys } from '@mantine/hooks';
import { IconChevronDown, IconSearch, IconUser } from '@tabler/icons-react';
import { shortenUserName } from '@windlass/team-model';
import { lazy, type ReactNode, Suspense, useState } from 'react';
import { useOutage } from '../data/outage.ts';
import { useOverview } from '../data/overview.ts';
import { useSession } from '../session/session.ts';
import { ErrorBoundary } from './error-boundary.tsx';
import { Logo, Navigation } from './navigation.tsx';
import { focusHeading } from './page.tsx';
import { ScopeFilter } from './scope-filter.tsx';
import { StateBadge } from './state.tsx';
import { Address, Age, Ago } from './text.tsx';

const Search = lazy(() => import('./search.tsx'));

export function Shell({ children }: { readonly children: ReactNode }) {
  return (
    <AppShell
      layout="alt"
      header={{ height: 52 }}
      navbar={{ width: 216, breakpoint: 'md', collapsed: { mobile: true } }}
      padding={{ base: 'md', md: 'lg' }}
    >
      <AppShell.Navbar p={12} aria-label="Pages" visibleFrom="md">
        <Button className="skip-link" onClick={focusHeading}>
          Skip to content
        </Button>
        <Box px="sm" pb="md" pt="xs">
          <Logo />
        </Box>
        <Navigation />
      </AppShell.Navbar>
      <AppShell.Header>
        <Group h="100%" px={{ base: 'sm', md: 'lg' }} gap="sm" wrap="nowrap">
          <NavigationDrawer />
          <Region />
          <ScopeFilter />
          <SearchButton />
          <Box ml="auto" visibleFrom="sm" flex="none">
            <Freshness />
          </Box>
          <User />
        </Group>
      </AppShell.Header>
      <AppShell.Main>
        <Expired />
        {children}
      </AppShell.Main>
    </AppShell>
  );
}

function NavigationDrawer() {
  const [isOpen, setOpen] = useState(false);
  const close = () => setOpen(false);
  return (
    <>
      <Burger hiddenFrom="md" size="sm" aria-label="Menu" onClick={() => setOpen(true)} />
      <Drawer.Root
        opened={isOpen}
        onClose={close}
        size={264}
        transitionProps={{ duration: 0 }}
        pos="absolute"
      >
        <Drawer.Overlay />
        <Drawer.Content aria-label="Menu">
          <Group justify="space-between" p="md">
            <Logo />
            <CloseButton aria-label="Close" onClick={close} />
          </Group>
          <Box component="nav" px="sm">
            <Navigation onChoose={close} />
          </Box>
        </Drawer.Content>
      </Drawer.Root>
    </>
  );
}

function Region() {
  const { region, otherRegions } = useSession();
  if (otherRegions.length === 0)
    return (
      region && (
        <Text fw={500} truncate>
          {region}
        </Text>
      )
    );
  return (
    <Menu position="bottom-start" withinPortal={false} withInitialFocusPlaceholder={false}>
      <Menu.Target>
        <Button px="sm" flex="none" rightSection={<IconChevronDown size={14} />}>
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

function SearchButton() {
  const [opener, setOpener] = useState<Element | null>(null);
  const open = () => setOpener(opener ?? document.activeElement);
  const close = () => {
    if (opener instanceof HTMLElement) opener.focus({ preventScroll: true });
    setOpener(null);
  };
  // Also while the focus is in a field.
  useHotkeys([['mod+K', open]], []);
  return (
    <>
      <button
        type="button"
        className="search-button"
        aria-keyshortcuts="Control+K Meta+K"
        onClick={open}
      >
        <IconSearch size={16} />
        <span>Search</span>
        <span aria-hidden>{navigator.userAgent.includes('Mac') ? '⌘' : 'Ctrl'} K</span>
      </button>
      {opener && (
        <ErrorBoundary>
          <Suspense>
            <Search onClose={close} />
          </Suspense>
        </ErrorBoundary>
      )}
    </>
  );
}

function Freshness() {
  const outage = useOutage();
  const { data } = useOverview();
  if (outage !== null) {
    return (
      <StateBadge of="warning">
        <Age at={new Date(outage.updatedAtMs).toISOString()} suffix=" old" />
      </StateBadge>
    );
  }
  return (
    data && (
      <Text c="dimmed" fz={13}>
        Updated <Ago at={data.at} />
      </Text>
    )
  );
}

function User() {
  const { me, signOut } = useSession();
  // An admin owns the namespaces of all teams.
  const memberships =
    me.role === 'admin' ? [] : me.namespaces.filter(({ role }) => role !== undefined);
  const roles = new Set(memberships.map(({ name, pool, role }) => `${role} in ${pool ?? name}`));
  return (
    <Menu position="bottom-end" withinPortal={false} withInitialFocusPlaceholder={false}>
      <Menu.Target>
        <Button
          aria-label={`${me.userId}, account`}
          title={me.userId}
          radius="xl"
          px="sm"
          maw="14rem"
          flex="none"
        >
          <IconUser size={16} />
          <Text span inherit truncate px="xs" lh="sm" visibleFrom="sm">
            {shortenUserName(me.userId)}
          </Text>
        </Button>
      </Menu.Target>
      <Menu.Dropdown maw="20rem" mah="80dvh" style={{ overflowY: 'auto' }}>
        <Menu.Item disabled={!signOut} onClick={() => signOut?.()} opacity={1} c="inherit">
          {signOut ? 'Sign out' : 'Signed in through a proxy'}
          <Text c="dimmed" fz="xs">
            <Address text={me.userId} /> ({me.role})
          </Text>
        </Menu.Item>
        {[...roles].map((text) => (
          <Menu.Label key={text}>{text} </Menu.Label>
        ))}
        {me.warnings?.map((text) => (
          <Menu.Label key={text} style={{ overflowWrap: 'anywhere' }}>
            {text}{' '}
          </Menu.Label>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

function Expired() {
  if (!useSession().isExpired) return null;
  return (
    <Card
      role="alert"
      mb="md"
      bd="1px solid var(--warning-fill)"
      pos="sticky"
      top={60}
      style={{ zIndex: 10 }}
    >
      <Group justify="space-between" gap="sm">
        <Text fw={600}>Your session has expired, so this page is no longer updated.</Text>
        <Button variant="filled" onClick={() => location.reload()}>
          Sign in again
        </Button>
      </Group>
    </Card>
  );
}
