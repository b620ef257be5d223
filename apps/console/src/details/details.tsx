/** The tabs at the end of a page. Only the open one calls the API. */
import { Tabs } from '@mantine/core';
import { type ReactNode, useEffect, useRef } from 'react';
import { useHistoryState } from 'wouter/use-browser-location';
import { useParameter } from '../data/url-params.ts';

export type Subject = { readonly kind: 'deployment' | 'database'; readonly name: string };
export type Tab = { readonly id: string; readonly label: string; readonly content: ReactNode };

export function Details({ tabs }: { readonly tabs: readonly Tab[] }) {
  const [chosen, choose] = useParameter('tab');
  const visit = useHistoryState<unknown>();
  const root = useRef<HTMLDivElement>(null);
  // A link has named a tab, which is far down the page.
  useEffect(() => {
    if (chosen === '' || root.current?.contains(document.activeElement)) return;
    root.current?.querySelector<HTMLElement>('[aria-selected=true]')?.focus();
    root.current?.scrollIntoView({ block: 'nearest' });
  }, [chosen, visit]);
  const open = tabs.find(({ id }) => id === chosen) ?? tabs[0];
  return (
    // Moving over the logs tab with an arrow key must not open it, because that is audited.
    <Tabs
      ref={root}
      mt="md"
      value={open?.id ?? null}
      onChange={(id) => choose(id ?? '')}
      activateTabWithKeyboard={false}
    >
      <Tabs.List aria-label="Details">
        {tabs.map(({ id, label }) => (
          <Tabs.Tab key={id} value={id}>
            {label}
          </Tabs.Tab>
        ))}
      </Tabs.List>
      {tabs.map((tab) => (
        <Tabs.Panel key={tab.id} value={tab.id} pt="sm" mih="16rem">
          {tab === open && tab.content}
        </Tabs.Panel>
      ))}
    </Tabs>
  );
}
