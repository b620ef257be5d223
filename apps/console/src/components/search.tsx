/** Ctrl+K. Loaded when it is first opened. */
import '@mantine/spotlight/styles.css';
import { Text } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { createSpotlight, Spotlight, useSpotlight } from '@mantine/spotlight';
import { IconFilter, IconSearch } from '@tabler/icons-react';
import { formatCount } from '@windlass/base';
import { useEffect, useState } from 'react';
import { useLocation } from 'wouter';
import { useScope } from '../data/scope.ts';
import { useSearchHits } from '../data/search.ts';
import { useSession } from '../session/session.ts';
import { listPages } from './navigation.tsx';
import { StateBadge } from './state.tsx';

/** One request per word, not per letter. */
const TYPING_PAUSE_MS = 150;
const namespacePattern = /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/;

export default function Search({ onClose }: { readonly onClose: () => void }) {
  const [[store, spotlight]] = useState(createSpotlight);
  const { query, selected: chosen } = useSpotlight(store);
  // It is -1 while there are no results. Enter must work as soon as the first one is visible.
  const selected = Math.max(0, chosen);
  const { actions, status } = useActions(query.trim());
  useEffect(() => spotlight.open(), [spotlight]);
  // Spotlight only selects the first action after a key press, but results arrive later.
  const ids = actions.map(({ key }) => key).join();
  useEffect(() => store.updateState((state) => ({ ...state, selected: 0 })), [store, ids]);
  return (
    <Spotlight.Root
      store={store}
      shortcut={null}
      onSpotlightClose={onClose}
      returnFocus={false}
      transitionProps={{ duration: 0 }}
      overlayProps={{ backgroundOpacity: 0.35 }}
      attributes={{ content: { 'aria-label': 'Search' } }}
      scrollable={actions.length > 8}
    >
      <Spotlight.Search
        role="combobox"
        aria-label="Search"
        aria-expanded
        aria-controls="search-results"
        aria-activedescendant={actions[selected] && `search-${selected}`}
        placeholder="Search by name"
        maxLength={100}
        leftSection={<IconSearch size={18} />}
      />
      <Spotlight.ActionsList>
        <div id="search-results" role="listbox" aria-label="Results">
          {actions.map(({ key, ...action }, index) => (
            <Spotlight.Action
              key={key}
              // Spotlight drops the `id` prop.
              ref={(option) => option?.setAttribute('id', `search-${index}`)}
              role="option"
              aria-selected={index === selected}
              data-selected={index === selected || undefined}
              dimmedSections={false}
              {...action}
            />
          ))}
        </div>
      </Spotlight.ActionsList>
      <Spotlight.Footer>
        <Text role="status" c="dimmed" fz="xs">
          {status}
        </Text>
      </Spotlight.Footer>
    </Spotlight.Root>
  );
}

function useActions(text: string) {
  const pages = listPages(useSession().me);
  const [, navigate] = useLocation();
  const [, setScope] = useScope();
  const [settled] = useDebouncedValue(text, TYPING_PAUSE_MS);
  const { hits, isLoading, hasFailed } = useSearchHits(settled);
  const isBusy = isLoading || settled !== text;
  const found = [...pages.map((page) => ({ ...page, detail: '', state: '' })), ...hits]
    .filter(({ label }) => label.toLowerCase().includes(text.toLowerCase()))
    .map(({ label, path, detail, state }) => {
      const Icon = pages.findLast((page) => path.startsWith(page.path))?.Icon ?? IconSearch;
      return {
        key: `${path} ${label}`,
        label,
        description: detail,
        leftSection: <Icon size={18} stroke={1.75} />,
        rightSection: state && <StateBadge of={state} />,
        onClick: () => navigate(path, { state: {} }),
      };
    });
  const filter = {
    key: 'filter',
    label: `Filter by the namespace “${text}”`,
    leftSection: <IconFilter size={18} stroke={1.75} />,
    onClick: () => setScope({ namespace: text }),
  };
  const gaps = hasFailed ? '. Some may be missing, because a request failed.' : '';
  const count = isBusy ? 'Searching…' : formatCount(found.length, 'result') + gaps;
  return {
    actions: !isBusy && namespacePattern.test(text) ? [...found, filter] : found,
    status: text ? count : 'Finds deployments, databases, secrets, locks, streams and pages',
  };
}
