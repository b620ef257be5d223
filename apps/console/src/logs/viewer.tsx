/** One log, with its search and its state. */
import './logs.css';
import { ActionIcon, Card, Group, Text, TextInput } from '@mantine/core';
import { useDebouncedValue, useLocalStorage } from '@mantine/hooks';
import {
  IconChevronDown,
  IconChevronUp,
  IconDownload,
  IconPlayerPause,
  IconPlayerPlay,
  IconSearch,
  IconTextWrap,
} from '@tabler/icons-react';
import { formatCount, formatNumber } from '@windlass/base';
import { type ReactNode, useLayoutEffect, useRef, useState } from 'react';
import { Empty, Loading } from '../components/page.tsx';
import { StateBadge } from '../components/state.tsx';
import type { LogBuffer } from './buffer.ts';
import type { LogFollower, LogState } from './follow.ts';
import { Rows, useColumns } from './rows.tsx';

/** One search per word, not per letter. */
const TYPING_PAUSE_MS = 150;

const states = {
  connecting: ['progress', 'Connecting', ''],
  waiting: ['progress', 'Waiting', 'It will appear when the pod has started.'],
  live: ['healthy', 'Live', 'New lines appear here as they are written.'],
  reconnecting: ['warning', 'Reconnecting', 'The log will continue where it stopped.'],
  paused: ['quiet', 'Paused', 'Select Follow to continue.'],
  ended: ['quiet', 'Ended', 'The container has stopped.'],
  failed: ['critical', 'Not available', 'Choose another log, or select Follow to try again.'],
} as const satisfies Record<LogState, readonly [tone: string, label: string, next: string]>;

/** @param props.children the fields that choose the log */
export function Viewer(props: {
  readonly log: LogFollower;
  readonly name: string;
  readonly children: ReactNode;
}) {
  const { log, name, children } = props;
  const { buffer, state, message } = log;
  const [wraps, setWraps] = useLocalStorage({ key: 'windlass.wrap', defaultValue: true });
  const { columns, ruler } = useColumns(wraps);
  const { current, field } = useSearch(buffer, columns);
  const { ref, top } = useTop();
  const [tone, label, next] = states[state];
  const isActive = ['connecting', 'waiting', 'live', 'reconnecting'].includes(state);
  const isEmpty = buffer.lines.length === 0;
  return (
    <Card ref={ref} className="log-viewer" p={0} style={{ '--top': `${top}px` }}>
      <Group className="log-bar" gap="sm">
        {children}
        <Group gap="xs" wrap="nowrap" flex={{ base: '1 1 auto', sm: '1 1 18rem' }}>
          {field}
        </Group>
      </Group>
      <Rows buffer={buffer} current={current}>
        {ruler}
        {isEmpty && state === 'connecting' && <Loading />}
        {isEmpty && state !== 'connecting' && (
          <Text component="div" ff="text">
            <Empty title={message || 'The log is empty'}>{next}</Empty>
          </Text>
        )}
      </Rows>
      <Group className="log-bar" gap="0.25rem 0.5rem" fz={13}>
        <Group role="status" gap="sm">
          <StateBadge of={label} tone={tone} />
          {!isEmpty &&
            state !== 'connecting' &&
            `${message} ${state === 'live' ? '' : next}`.trim()}
        </Group>
        <Text c="dimmed" fz="inherit" flex="1 1 10rem" ta={{ sm: 'end' }}>
          {describeContent(log)}
        </Text>
        <Group gap="xs">
          <Tool
            label={isActive ? 'Pause' : 'Follow'}
            onClick={() => (isActive ? log.stop() : log.start())}
          >
            {isActive ? <IconPlayerPause size={16} /> : <IconPlayerPlay size={16} />}
          </Tool>
          <Tool label="Wrap lines" isPressed={wraps} onClick={() => setWraps(!wraps)}>
            <IconTextWrap size={16} />
          </Tool>
          <Tool label="Download" onClick={() => download(buffer, `${name}.log`)}>
            <IconDownload size={16} />
          </Tool>
        </Group>
      </Group>
    </Card>
  );
}

function describeContent({ source, buffer: { lines, droppedCount } }: LogFollower): string {
  const { pods = [], podCount = 0, container } = source ?? {};
  return [
    pods.length > 1 ? `${pods.length} of ${podCount} pods` : pods[0],
    pods.length === 1 && container,
    formatCount(lines.length, 'line'),
    droppedCount > 0 && `${formatCount(droppedCount, 'older line')} dropped to save memory`,
  ]
    .filter(Boolean)
    .join(' · ');
}

function useSearch(buffer: LogBuffer, columns: number) {
  const [typed, setTyped] = useState('');
  const [search] = useDebouncedValue(typed, TYPING_PAUSE_MS);
  const [chosen, choose] = useState<{ buffer: LogBuffer; search: string; match: number } | null>(
    null,
  );
  buffer.arrange(columns, search);
  const [first, count] = [buffer.start.match, buffer.end.match - buffer.start.match];
  const isStale = chosen?.search !== search || chosen.buffer !== buffer;
  const current = !isStale && chosen.match >= first && chosen.match < first + count ? chosen : null;
  // The newest match is usually the one of interest.
  if (isStale) choose({ buffer, search, match: count > 0 ? first + count - 1 : -1 });
  const index = current ? current.match - first : -1;
  const move = (step: number) =>
    count > 0 &&
    choose({ buffer, search, match: first + ((Math.max(index + step, -1) + count) % count) });
  const field = (
    <>
      <TextInput
        aria-label="Search the log"
        placeholder="Search"
        flex="1 1 auto"
        w={160}
        spellCheck={false}
        autoCapitalize="none"
        leftSection={<IconSearch size={16} />}
        value={typed}
        onChange={({ target }) => setTyped(target.value)}
        onKeyDown={({ key, shiftKey }) => key === 'Enter' && move(shiftKey ? -1 : 1)}
      />
      {search && (
        <>
          <Text className="digits" role="status" c="dimmed" fz={13} px="xs">
            {formatNumber(index + 1)} of {formatNumber(count)}
          </Text>
          <Tool label="Previous match" onClick={() => move(-1)}>
            <IconChevronUp size={16} />
          </Tool>
          <Tool label="Next match" onClick={() => move(1)}>
            <IconChevronDown size={16} />
          </Tool>
        </>
      )}
    </>
  );
  return { current, field };
}

function Tool(props: {
  readonly label: string;
  readonly isPressed?: boolean;
  readonly onClick: () => unknown;
  readonly children: ReactNode;
}) {
  const { label, isPressed, ...rest } = props;
  const variant = isPressed ? 'light' : 'default';
  return (
    <ActionIcon
      size={32}
      variant={variant}
      aria-label={label}
      title={label}
      aria-pressed={isPressed}
      {...rest}
    />
  );
}

/** The distance from the top of the page. It changes when a banner comes or goes. */
function useTop() {
  const ref = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  useLayoutEffect(() => {
    const measure = () => setTop((ref.current?.getBoundingClientRect().top ?? 0) + scrollY);
    const observer = new ResizeObserver(measure);
    for (let each = ref.current?.parentElement; each; each = each.parentElement)
      observer.observe(each);
    measure();
    return () => observer.disconnect();
  }, []);
  return { ref, top };
}

function download({ lines }: LogBuffer, name: string): void {
  const text = lines.map((line) => `${line.time && `${line.time} `}${line.text}\n`).join('');
  const href = URL.createObjectURL(new Blob([text]));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
