/** Fields that set a query parameter of the URL. */
import { Group, NativeSelect, TextInput } from '@mantine/core';
import { useDebouncedCallback } from '@mantine/hooks';
import { IconSearch } from '@tabler/icons-react';
import { type ReactNode, useState } from 'react';
import { useParameter } from '../data/url-params.ts';

/** One request per word, not per letter. */
const TYPING_PAUSE_MS = 300;

type FilterProps = { readonly name: string; readonly label: string };

export function Filters({ children }: { readonly children: ReactNode }) {
  return (
    <Group className="filters" gap="sm" mb="sm">
      {children}
    </Group>
  );
}

export function TextFilter({ name, label }: FilterProps) {
  const [value, setValue] = useParameter(name);
  /** Input that isn't in the URL yet. */
  const [typed, setTyped] = useState<string | null>(null);
  const apply = useDebouncedCallback((text: string) => {
    setValue(text.trim());
    // A space may be followed by another word.
    if (!text.endsWith(' ')) setTyped(null);
  }, TYPING_PAUSE_MS);
  return (
    <TextInput
      aria-label={label}
      placeholder={label}
      leftSection={<IconSearch size={16} />}
      value={typed ?? value}
      autoCapitalize="none"
      spellCheck={false}
      onChange={({ target }) => {
        setTyped(target.value);
        apply(target.value);
      }}
    />
  );
}

/** @param props.options labels by value */
export function SelectFilter(props: FilterProps & { readonly options: Record<string, string> }) {
  const [chosen, choose] = useParameter(props.name);
  return (
    <NativeSelect
      aria-label={props.label}
      value={chosen}
      data={Object.entries(props.options).map(([value, label]) => ({ value, label }))}
      onChange={({ target }) => choose(target.value)}
    />
  );
}
