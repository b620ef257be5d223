/** Small pieces of text that look the same everywhere. */
import { Anchor } from '@mantine/core';
import { formatAge } from '@windlass/base';
import { shortenUserName } from '@windlass/team-model';
import { createElement, Fragment, type ReactNode } from 'react';
import { Link } from 'wouter';
import { apiUrl } from '../data/api-url.ts';
import { formatClock } from '../data/format.ts';
import { useTicking } from '../data/now.ts';

function TimeElement({ at, children }: { readonly at: string; readonly children: ReactNode }) {
  return (
    <time dateTime={at} title={`${at.slice(0, 19).replace('T', ' ')} UTC`}>
      {children}
    </time>
  );
}

export function Time(props: {
  readonly at: string;
  readonly seconds?: boolean;
  /** Always includes the date, so that a column that spans several days lines up. */
  readonly dated?: boolean;
}) {
  const { at, seconds, dated } = props;
  const text = useTicking((nowMs) =>
    formatClock(new Date(at), dated ? null : new Date(nowMs), seconds),
  );
  return <TimeElement at={at}>{text}</TimeElement>;
}

/** Such as `14 min` or `3 h`. One unit is quicker to read, and the tooltip has the exact time. */
export function Age({ at, suffix = '' }: { readonly at: string; readonly suffix?: string }) {
  const text = useTicking((nowMs) =>
    formatAge(nowMs - Date.parse(at))
      .split(' ', 2)
      .join(' '),
  );
  return <TimeElement at={at}>{text + suffix}</TimeElement>;
}

export function Ago({ at }: { readonly at: string | null }) {
  return at && <Age at={at} suffix=" ago" />;
}

/** Such as `in 2 d 23 h`, or `now` once the time has come. */
export function TimeLeft({ until }: { readonly until: string }) {
  const text = useTicking((nowMs) => {
    const leftMs = Date.parse(until) - nowMs;
    return leftMs > 0 ? `in ${formatAge(leftMs)}` : 'now';
  });
  return <TimeElement at={until}>{text}</TimeElement>;
}

export function Quiet({ children }: { readonly children: ReactNode }) {
  return <span data-tone="quiet">{children}</span>;
}

/** A name, an address or an image. If it is too long, it wraps between its parts. */
export function Address({ text }: { readonly text: string }) {
  // A part starts with `@`, or with a dot that isn't in a version, or it ends with one of `:/|`.
  const parts = text.split(/(?=@|\.\D)|(?<=[:/|])/);
  return createElement(Fragment, null, ...parts.flatMap((part) => [part, createElement('wbr')]));
}

/** The short name. The tooltip shows the full one. */
export function UserName({ name }: { readonly name: string }) {
  return (
    <span className="user-name" title={name}>
      <Address text={shortenUserName(name)} />
    </span>
  );
}

export function Author({ name, at }: { readonly name: string | null; readonly at: string | null }) {
  return (
    name && (
      <>
        <UserName name={name} /> · <Ago at={at} />
      </>
    )
  );
}

/** Shortens a digest as Docker does. The tooltip shows the full text. */
export function Image({ name }: { readonly name: string }) {
  return (
    <code title={name}>
      <Address text={name.replace(/(@sha256:\w{12})\w+$/, '$1…')} />
    </code>
  );
}

/** Plain text if there is no page to go to. */
export function PageLink(props: { readonly to: string | null; readonly children: ReactNode }) {
  if (props.to === null) return props.children;
  return (
    <Link asChild href={props.to}>
      <Anchor fw="inherit">{props.children}</Anchor>
    </Link>
  );
}

export function RunbookLink(props: { readonly path: string; readonly children: ReactNode }) {
  return (
    <Anchor href={`${apiUrl}${props.path}`} target="_blank">
      {props.children}
    </Anchor>
  );
}
