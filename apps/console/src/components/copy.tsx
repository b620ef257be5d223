/** Addresses and commands, each with a button that copies it. */
import { ActionIcon, Group } from '@mantine/core';
import { useTimeout } from '@mantine/hooks';
import { IconCheck, IconCopy } from '@tabler/icons-react';
import { type ReactNode, useState } from 'react';

/** Long enough to notice the tick. */
const COPIED_MS = 1_500;

/** @param props.label what is copied, such as `address` */
export function CopyButton({ label, text }: { readonly label: string; readonly text: string }) {
  const [isCopied, setCopied] = useState(false);
  const reset = useTimeout(() => setCopied(false), COPIED_MS);
  const copy = async () => {
    await writeClipboard(text);
    setCopied(true);
    reset.start();
  };
  const name = isCopied ? 'Copied' : `Copy ${label}`;
  return (
    <ActionIcon
      variant="subtle"
      c="dimmed"
      size={24}
      my={-2}
      aria-label={name}
      title={name}
      onClick={() => void copy()}
    >
      {isCopied ? <IconCheck size={16} /> : <IconCopy size={16} />}
    </ActionIcon>
  );
}

/** Browsers only have the Clipboard API with HTTPS or on localhost. */
async function writeClipboard(text: string): Promise<void> {
  if (isSecureContext) return navigator.clipboard.writeText(text);
  const onCopy = (event: ClipboardEvent) => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', onCopy, { once: true });
  document.execCommand('copy');
}

export function Copyable(props: {
  readonly label: string;
  readonly text: string;
  /** Default: the text. */
  readonly children?: ReactNode;
}) {
  const { label, text, children = text } = props;
  return (
    <Group gap="xs" wrap="nowrap" justify="space-between" align="start">
      <code>{children}</code>
      <CopyButton label={label} text={text} />
    </Group>
  );
}

function quote(arg: string): string {
  return /^[\w@%+=:,./-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", String.raw`'\''`)}'`;
}

/** @param props.args the arguments of the program, without quotes */
export function Command(props: { readonly args: readonly string[]; readonly program?: string }) {
  const text = [props.program ?? 'windlass', ...props.args.map(quote)].join(' ');
  // A line breaks between words, not at their hyphens.
  const parts = text.split(/(\S+)/);
  return (
    <div className="command">
      <Copyable label="command" text={text}>
        {parts.map((part, index) => (index % 2 ? <span key={index}>{part}</span> : part))}
      </Copyable>
    </div>
  );
}
