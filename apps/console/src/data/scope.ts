/** The team and namespace that the header's filter has chosen. They stay across pages and visits. */
import { useLocalStorage } from '@mantine/hooks';

/** Has the names of the API's query parameters. */
export type Scope = { readonly team?: string; readonly namespace?: string };

const everything: Scope = {};

export function useScope(): [Scope, (scope: Scope) => void] {
  const [scope, setScope] = useLocalStorage({
    key: 'windlass.scope',
    defaultValue: everything,
    getInitialValueInEffect: false,
  });
  return [scope, setScope];
}
