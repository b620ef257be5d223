/** Edits a document of yaml-document.ts. Load the dialogs that use it lazily: the parser is large. */
import { Textarea } from '@mantine/core';
import './yaml-editor.css';

/** Leaves room to add fields to a short document. */
const ROWS_MIN = 12;

export function YamlEditor(props: {
  readonly value: string;
  readonly onChange: (text: string) => void;
  /** From `parseDocument`. */
  readonly error: string | null;
}) {
  const { value, onChange, error } = props;
  const rows = Math.max(value.split('\n').length, ROWS_MIN);
  return (
    <Textarea
      aria-label="YAML"
      className="yaml-editor"
      leftSection={
        <pre aria-hidden>{Array.from({ length: rows }, (_, i) => i + 1).join('\n')}</pre>
      }
      leftSectionWidth={44}
      rows={rows + 1}
      wrap="off"
      spellCheck={false}
      autoCapitalize="none"
      value={value}
      error={error}
      errorProps={{ role: 'alert' }}
      onChange={({ target }) => onChange(target.value)}
    />
  );
}
