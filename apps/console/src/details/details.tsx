/** The tabs below the heading of a page. Only the open one calls the API. */
import { Stack, Tabs } from '@mantine/core';
import { type ReactNode, useEffect, useRef } from 'react';
import { useParameter } from '../data/url-params.ts';

export type Subject = { readonly kind: 'deployment' | 'database'; readonly name: string };
export type Tab = { readonly id: string; readonly label: string; readonly content: ReactNode };

/** @param props.banner above the content. All tabs but the first show a compact one. */
export function Details(props: { readonly tabs: readonly Tab[]; readonly banner?: ReactNode }) {
  const { tabs, banner } = props;
  const [chosen, choose] = useParameter('tab');
  const list = useRef<HTMLDivElement>(null);
  // A link to another tab disappears with its own tab, and takes the focus with it.
  useEffect(() => {
    if (chosen === '' || document.activeElement !== document.body) return;
    list.current?.querySelector<HTMLElement>('[aria-selected=true]')?.focus();
  }, [chosen]);
  const open = tabs.find(({ id }) => id === chosen) ?? tabs[0];
  return (
    // Moving over the logs tab with an arrow key must not open it, because that is audited.
    <Tabs
      mt={-8}
      value={open?.id ?? null}
      onChange={(id) => choose(id ?? '')}
      activateTabWithKeyboard={false}
    >
      <Tabs.List ref={list} aria-label="Details" mb="md">
        {tabs.map(({ id, label }) => (
          <Tabs.Tab key={id} value={id}>
            {label}
          </Tabs.Tab>
        ))}
      </Tabs.List>
      <Stack mod={{ brief: open !== tabs[0] }}>
        {banner}
        {tabs.map((tab) => (
          <Tabs.Panel key={tab.id} value={tab.id}>
            {tab === open && tab.content}
          </Tabs.Panel>
        ))}
      </Stack>
    </Tabs>
  );
}
