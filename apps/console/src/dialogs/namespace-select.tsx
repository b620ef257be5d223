import { Autocomplete, NativeSelect } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { type ReactNode, useState } from 'react';
import { listWritableNamespaces } from '../data/permissions.ts';
import { useScope } from '../data/scope.ts';
import { useSession } from '../session/session.ts';

/** Shared namespaces can be a pattern, such as `preview-*`. */
const isPattern = (name: string) => name.includes('*');

/** The namespace of a new resource. It starts with the best match for the header's filter, or the user's only team. */
export function useNamespace(): [string, (namespace: string) => void] {
  const { me } = useSession();
  const { teams, defaultNamespace } = me;
  const namespaces = listWritableNamespaces(me);
  const [scope] = useScope();
  const find = (test: (each: Schemas['Me']['namespaces'][number]) => boolean) =>
    namespaces.find((each) => !isPattern(each.name) && test(each))?.name;
  return useState(
    find(({ name }) => name === scope.namespace) ??
      find(({ team }) => team === scope.team) ??
      find(({ team }) => teams.length === 1 && team === teams[0]) ??
      find(({ name }) => name === defaultNamespace) ??
      find(() => true) ??
      defaultNamespace,
  );
}

/** Offers the namespaces in which the user may create resources. */
export function NamespaceSelect(props: {
  readonly value: string;
  readonly onChange: (namespace: string) => void;
  readonly error?: ReactNode;
}) {
  const { value, onChange, error } = props;
  const names = listWritableNamespaces(useSession().me).map(({ name }) => name);
  if (names.some(isPattern)) return <Autocomplete label="Namespace" data={names} {...props} />;
  return (
    <NativeSelect
      label="Namespace"
      data={names.includes(value) ? names : [value, ...names]}
      value={value}
      error={error}
      onChange={({ target }) => onChange(target.value)}
    />
  );
}
