/** Edits the variables of a deployment, or the keys of a secret. */
import {
  ActionIcon,
  Autocomplete,
  Button,
  Group,
  Input,
  NativeSelect,
  Stack,
  Text,
  Textarea,
  TextInput,
} from '@mantine/core';
import { IconPlus, IconTrash } from '@tabler/icons-react';
import { bodyOf } from '@windlass/api-client';
import { parseEnvFile } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import { type ClipboardEvent, useRef, useState } from 'react';
import { Failure } from '../components/page.tsx';
import { PAGE_ROWS } from '../data/list-range.ts';
import { useOnce } from '../data/poll.ts';
import { useSession } from '../session/session.ts';
import { createRow, isFilled, mergeRows, type Row } from './variable-rows.ts';
import './variables.css';

const sources = [
  { value: 'value', label: 'Value' },
  { value: 'secret', label: 'Secret' },
  { value: 'database', label: 'Database' },
  { value: 'read-only', label: 'Read-only database' },
] as const;
const databaseKeys = ['url', 'host', 'port', 'database', 'username', 'password'];
/** Also keeps the browser from storing a value, or sending it to a spell checker. */
const verbatim = { autoComplete: 'off', autoCapitalize: 'none', spellCheck: false };

type Props = {
  readonly rows: readonly Row[];
  readonly onChange: (rows: readonly Row[]) => void;
  /** Where references point to. Null for the keys of a secret, which have none, and are masked. */
  readonly namespace: string | null;
  /** @param index among the filled rows */
  readonly findError: (index: number, row: Row) => string | undefined;
};

export function Variables({ rows, onChange, namespace, findError }: Props) {
  const [pasteError, setPasteError] = useState<string | null>(null);
  const [addedId, setAddedId] = useState('');
  const addButton = useRef<HTMLButtonElement>(null);
  const noun = namespace === null ? 'key' : 'variable';
  const filled = rows.filter(isFilled);
  // The input or button that has the focus may go away.
  const replaceRows = (next: readonly Row[]) => {
    addButton.current?.focus();
    onChange(next);
  };
  const paste = (event: ClipboardEvent) => {
    const text = event.clipboardData.getData('text');
    if (!text.includes('=')) return;
    event.preventDefault();
    const parsed = parseEnvFile(text);
    setPasteError(parsed.ok ? null : `Line ${parsed.error.line}: ${parsed.error.message}`);
    if (parsed.ok) replaceRows(mergeRows(rows, parsed.value));
  };
  const add = () => {
    const row = createRow();
    setAddedId(row.id);
    onChange([...rows, row]);
  };
  return (
    <Stack gap="sm">
      <Text fw={500}>{namespace === null ? 'Keys' : 'Variables'}</Text>
      {rows.map((row, index) => {
        const set = (fields: Partial<Row>) => onChange(rows.with(index, { ...row, ...fields }));
        const error = isFilled(row) ? findError(filled.indexOf(row), row) : undefined;
        const label = `${noun} ${index + 1}`;
        return (
          <div key={row.id} className="variable">
            <TextInput
              {...verbatim}
              aria-label={`Name of ${label}`}
              placeholder="NAME"
              autoFocus={row.id === addedId}
              // Renaming a key would need its value.
              readOnly={namespace === null && row.original !== undefined}
              value={row.name}
              error={error !== undefined}
              onPaste={paste}
              onChange={({ target }) => set({ name: target.value.trim() })}
            />
            <Value {...{ row, label, namespace, set }} />
            <ActionIcon
              variant="subtle"
              c="dimmed"
              size={36}
              aria-label={`Remove ${row.name || label}`}
              onClick={() => replaceRows(rows.toSpliced(index, 1))}
            >
              <IconTrash size={16} />
            </ActionIcon>
            {error && <Input.Error role="alert">{error}</Input.Error>}
          </div>
        );
      })}
      {pasteError && <Failure>Nothing was pasted. {pasteError}</Failure>}
      <Group gap="0.25rem 0.75rem">
        <Button ref={addButton} size="xs" leftSection={<IconPlus size={14} />} onClick={add}>
          Add {noun}
        </Button>
        <Text c="dimmed" fz="xs">
          To add several, paste a .env file into a name field.
        </Text>
      </Group>
    </Stack>
  );
}

function Value(
  props: Pick<Props, 'namespace'> & {
    readonly row: Row;
    readonly label: string;
    readonly set: (fields: Partial<Row>) => void;
  },
) {
  const { row, label, namespace, set } = props;
  const { source, value } = row;
  const kind = source === 'read-only' ? 'database' : source;
  const suggestions = useReferences(kind, namespace);
  const input = { ...verbatim, 'aria-label': `Value of ${label}`, value };
  return (
    <>
      {namespace !== null && (
        <NativeSelect
          aria-label={`Source of ${label}`}
          w="7rem"
          data={[...sources, ...(source === 'other' ? [{ value: source, label: 'Other' }] : [])]}
          value={source}
          onChange={({ target }) =>
            set({ source: sources[target.selectedIndex]?.value ?? source, value: '' })
          }
        />
      )}
      {kind === 'secret' || kind === 'database' ? (
        <Autocomplete
          {...input}
          placeholder={`${kind}/key`}
          data={suggestions}
          onChange={(text) => set({ value: text })}
        />
      ) : (
        <Textarea
          {...input}
          autosize
          maxRows={4}
          readOnly={source === 'other'}
          data-masked={namespace === null || undefined}
          placeholder={namespace === null && row.original ? 'unchanged' : 'value'}
          onChange={({ target }) => set({ value: target.value })}
        />
      )}
    </>
  );
}

/** Only suggestions: a reference can also be typed, so a failed or partial list does no harm. */
function useReferences(source: Row['source'], namespace: string | null): string[] {
  const { api, me } = useSession();
  const { data } = useOnce(['references', source, namespace], async (signal) => {
    if (namespace === null) return [];
    const query = { limit: PAGE_ROWS };
    if (source === 'database') {
      const params = { query: { ...query, namespace } };
      const { items } = await bodyOf(api.GET('/api/v1/databases', { params, signal }));
      return items.flatMap(({ name }) => databaseKeys.map((key) => `${shortName(name)}/${key}`));
    }
    const hasSecrets = me.namespaces.some(({ name, team }) => name === namespace && team !== null);
    if (source !== 'secret' || !hasSecrets) return [];
    const params = { path: { namespace }, query };
    const { items } = await bodyOf(api.GET('/api/v1/secrets/{namespace}', { params, signal }));
    return items.flatMap(({ name, keys }) => keys.map((key) => `${name}/${key}`));
  });
  return [...new Set(data)];
}
