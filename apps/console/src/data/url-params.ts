/** Filters and tabs are stored in the URL, so that links can be shared. */
import { useParams, useSearchParams } from 'wouter';

/** An empty value removes the parameter. */
export function useParameter(name: string): [string, (value: string) => void] {
  const [parameters, setParameters] = useSearchParams();
  const set = (value: string) => {
    const next = new URLSearchParams(location.search);
    if (value === '') next.delete(name);
    else next.set(name, value);
    setParameters(next, { replace: true });
  };
  return [parameters.get(name) ?? '', set];
}

/** The named parameters that are set. */
export function useFilters<Name extends string>(...names: Name[]): { [Each in Name]?: string } {
  const [parameters] = useSearchParams();
  const filters: { [Each in Name]?: string } = {};
  for (const name of names) {
    const value = parameters.get(name);
    if (value) filters[name] = value;
  }
  return filters;
}

/** The deployment or database of this page. */
export function useName(): string {
  return useParams<{ name: string }>().name;
}
