import { CloseButton, NativeSelect } from '@mantine/core';
import { useRef } from 'react';
import { useOverview } from '../data/overview.ts';
import { isInPool } from '../data/permissions.ts';
import { useScope } from '../data/scope.ts';
import { useSession } from '../session/session.ts';

/** Chooses a team or a namespace for all pages. The search can choose any other namespace. */
export function ScopeFilter() {
  const { me } = useSession();
  const [scope, setScope] = useScope();
  const select = useRef<HTMLSelectElement>(null);
  // A viewer sees more than the namespaces in which it may create something.
  const known = [
    ...me.namespaces.map(({ name, team }) => ({ namespace: name, team })),
    ...(useOverview().data?.problems ?? []),
  ];
  const places = [scope, ...known.filter(({ namespace }) => !isInPool(me, namespace))];
  const toGroup = (group: string, key: 'team' | 'namespace') => {
    const names = new Set(places.flatMap((place) => place[key] ?? []));
    const items = [...names].filter((name) => !name.includes('*')).sort();
    return { group, items: items.map((name) => `${key}: ${name}`) };
  };
  const groups = [toGroup('Teams', 'team'), toGroup('Namespaces', 'namespace')];
  const value = Object.entries(scope).at(0)?.join(': ') ?? '';
  const choose = (chosen: string) =>
    setScope(chosen ? Object.fromEntries([chosen.split(': ')]) : {});
  const clear = () => {
    choose('');
    select.current?.focus();
  };
  return (
    <NativeSelect
      ref={select}
      className="scope-filter"
      mod={{ active: value !== '' }}
      aria-label="Filter by team or namespace"
      data={[{ value: '', label: 'All teams' }, ...groups.filter(({ items }) => items.length > 0)]}
      value={value}
      onChange={({ target }) => choose(target.value)}
      rightSectionPointerEvents={value ? 'all' : 'none'}
      rightSection={value ? <CloseButton aria-label="Clear filter" onClick={clear} /> : undefined}
    />
  );
}
