/** State as badges, tiles and chips. A word or a symbol always goes with the colour. */
import { Badge } from '@mantine/core';
import type { ReactNode } from 'react';
import { capitalize, getTone, type Tone } from '../data/format.ts';

/** @param props.of a state of the API, such as `DEGRADED`; also the default text */
export function StateBadge(props: {
  readonly of: string;
  readonly tone?: Tone;
  readonly children?: ReactNode;
}) {
  const { of, tone = getTone(of), children } = props;
  return (
    <Badge
      data-tone={tone}
      c="var(--tone-text)"
      bg="var(--tone-tint)"
      component="span"
      tt="none"
      fz="xs"
      fw={600}
      lts={0}
      px={8}
      miw="max-content"
    >
      {children ?? capitalize(of.toLowerCase().replaceAll(/[-_]/g, ' '))}
    </Badge>
  );
}

export type Tile = {
  readonly key: string;
  readonly tone: Tone;
  /** With the exact values. */
  readonly tooltip: string;
  /** Such as the number of a shard. Only healthy and quiet tiles go without their symbol. */
  readonly text?: string;
};

/** Worst first. */
const symbols: Readonly<Record<Tone, string>> = {
  critical: '!',
  warning: '▲',
  quiet: '–',
  progress: '↻',
  healthy: '✓',
};
const order = Object.keys(symbols);

/** With more, the tiles are small and have no text, and the unhealthy ones come first. */
const LARGE_TILES_MAX = 40;

/** @param props.label the text alternative, such as `3 pods are ready, 1 is crashing` */
export function Tiles(props: {
  readonly label: string;
  readonly of: readonly Tile[];
  /** For several rows of tiles, which must all have the same size. */
  readonly isSmall?: boolean;
}) {
  const { label, of, isSmall = of.length > LARGE_TILES_MAX } = props;
  const tiles = isSmall ? of.toSorted((a, b) => order.indexOf(a.tone) - order.indexOf(b.tone)) : of;
  return (
    <div className="tiles" role="img" aria-label={label} data-small={isSmall || undefined}>
      {tiles.map(({ key, tone, tooltip, text }) => (
        <span key={key} data-tone={tone} title={tooltip}>
          {isSmall || text === undefined
            ? symbols[tone]
            : `${tone === 'healthy' || tone === 'quiet' ? '' : symbols[tone]}${text}`}
        </span>
      ))}
    </div>
  );
}

/** A key, an image or another exact value within a text. */
export function Chip({ tone, children }: { readonly tone?: Tone; readonly children: ReactNode }) {
  return (
    <code className="chip" data-tone={tone}>
      {children}
    </code>
  );
}

/** The old and the new value of a field. Null: it wasn't set, or isn't any more. */
export function ValueChange(props: {
  readonly before: string | null;
  readonly after: string | null;
}) {
  const { before, after } = props;
  return (
    <>
      {before === null ? 'none' : <Chip tone="critical">{before}</Chip>} →{' '}
      {after === null ? 'none' : <Chip tone="healthy">{after}</Chip>}
    </>
  );
}
